using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Remote.Transport;
using Google.Protobuf;
using Mesh.Identity;
using Mesh.Tests.Support;
using Mesh.Transport;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Transport;

public sealed class MeshAssociationTests
{
    private const int MaxPayload = 100;

    private static readonly Address Somebody = new("ssl.tcp", "mesh", "127.0.0.1", 1);

    private readonly ListLogger _log = new();
    private readonly Listener _events = new();
    private readonly Pipe _in = new();
    private readonly MeshAssociation _association;

    public MeshAssociationTests()
    {
        _association = new(
            new MemoryConnection(_in.Reader, new Pipe().Writer),
            Somebody,
            Somebody,
            MaxPayload,
            new RefusalLog(new(_log, new FakeTimeProvider())),
            TimeProvider.System);
        _association.ReadHandlerSource.SetResult(_events);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(MaxPayload + 1)]
    [InlineData(int.MaxValue)]
    [InlineData(int.MinValue)]
    [InlineData(-1)]
    public async Task AFrameOfALengthThatCantBeEndsItsConnection(int length)
    {
        var frame = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(frame, length);
        await _in.Writer.WriteAsync(frame);

        await _association.Ended.WaitAsync(Patience);

        Assert.IsType<Disassociated>(Assert.Single(_events.Heard));
        Assert.Contains($"it must be 1 to {MaxPayload}", Assert.Single(_log.Lines).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task FramesUpToTheLimitAreHandedOn()
    {
        foreach (var length in new[] { 1, MaxPayload })
        {
            var frame = new byte[sizeof(int) + length];
            BinaryPrimitives.WriteInt32LittleEndian(frame, length);
            await _in.Writer.WriteAsync(frame);
        }

        await _in.Writer.CompleteAsync();
        await _association.Ended.WaitAsync(Patience);

        Assert.Equal([1, MaxPayload], _events.Heard.OfType<InboundPayload>().Select(one => one.Payload.Length));
        Assert.Empty(_log.Lines);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task WhatIsWrittenBeforeTheEndArrives(bool isEncrypted)
    {
        const int Frames = 40;
        using var certificates = new Certificates();
        using var listener = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = 4_096 };
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { SendBufferSize = 4_096 };
        using var factory = new SocketConnectionContextFactory(new SocketConnectionFactoryOptions(), NullLogger.Instance);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        await socket.ConnectAsync(listener.LocalEndPoint!);
        await using var receiving = factory.Create(await listener.AcceptAsync());
        ConnectionContext sender = factory.Create(socket);
        ConnectionContext receiver = receiving;
        if (isEncrypted)
        {
            var accepting = SecureConnection.AcceptAsync(
                IdentityOf("a", certificates), receiving, [Roles.Node], CancellationToken.None);
            sender = await SecureConnection.DialAsync(
                IdentityOf("b", certificates), sender, name: null, CancellationToken.None);
            receiver = await accepting;
        }

        // The clock stands still, so that the peer has all the time that it needs.
        var association = new MeshAssociation(
            sender, Somebody, Somebody, MaxPayload, new RefusalLog(new(_log, new FakeTimeProvider())), new FakeTimeProvider());
        for (var frame = 0; frame < Frames; frame++)
        {
            Assert.True(association.Write(ByteString.CopyFrom(new byte[1_024])));
        }

        association.Close();

        using var received = new MemoryStream();
        await receiver.Transport.Input.CopyToAsync(received);
        Assert.Equal(Frames * (sizeof(int) + 1_024), received.Length);
        await association.Ended.WaitAsync(Patience);
    }

    private static TlsIdentity IdentityOf(string name, Certificates certificates) =>
        new(TlsFiles.In(certificates.Directory, name), certificates.Issue(name, Roles.Node), TimeProvider.System);

    private sealed class Listener : IHandleEventListener
    {
        public ConcurrentQueue<IHandleEvent> Heard { get; } = [];

        public void Notify(IHandleEvent ev) => Heard.Enqueue(ev);
    }
}
