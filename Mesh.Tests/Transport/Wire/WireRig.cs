using System.Collections.Concurrent;
using System.IO.Pipelines;
using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Tests.Support;
using Mesh.Transport;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Transport;

/// <summary>The listener's side of a connection in memory. The test acts as the wire and the dialler.</summary>
internal sealed class WireRig
{
    private static readonly NodeIdentity Dialler = new("node2", 2);
    private static readonly NodeIdentity Listener = new("node1", 1);

    private readonly Pipe _toListener = new();
    private readonly Pipe _fromListener = new();
    private readonly RecordingSink _received = new();
    private readonly FrameReader _reader;
    private readonly Dictionary<Pipe, Outbox> _unpaused = [];

    public WireRig(string hocon = "", RunningRequests? running = null)
    {
        Options = TestOptions.Of(hocon);
        Plane = TestPlane.Of(Options, Clock, new ServiceHosts([new Host(this)], running), Log);
        Plane.Self = new Hello(Wire.MinVersion, Wire.MaxVersion, "mesh", Listener, Listener, 7);
        _reader = new FrameReader(_fromListener.Reader, _received);
        var connection = new MemoryConnection(_toListener.Reader, _fromListener.Writer);
        Ended = new InboundLink(connection, Plane).RunAsync();
    }

    public FakeTimeProvider Clock { get; } = new();

    public ListLogger Log { get; } = new();

    public MeshOptions Options { get; }

    public DataPlane Plane { get; }

    /// <summary>Completes when the listener's side has ended.</summary>
    public Task Ended { get; }

    /// <summary>The requests that the service received.</summary>
    public ConcurrentQueue<IncomingRequest> Ran { get; } = new();

    /// <summary>Blocks the thread of each request whose payload is "block", until it is set.</summary>
    public ManualResetEventSlim Unblock { get; } = new();

    public static Hello GoodHello => new(Wire.MinVersion, Wire.MaxVersion, "mesh", Dialler, Listener, 7);

    /// <summary>Returns the wire to which the dialler's outbox writes, for the test to deliver.</summary>
    public (Outbox Outbox, Pipe Wire) NewOutbox(long pauseAt = 0)
    {
        var pipe = new Pipe(new PipeOptions(pauseWriterThreshold: pauseAt, resumeWriterThreshold: pauseAt));
        var outbox = new Outbox(pipe.Writer, Clock, 1 << 20, _ => { });
        if (pauseAt == 0)
        {
            _unpaused.Add(pipe, outbox);
        }

        return (outbox, pipe);
    }

    /// <summary>Likewise, after a hello that was accepted.</summary>
    public async Task<(Outbox Outbox, Pipe Wire)> GreetedAsync(long pauseAt = 0)
    {
        var (outbox, wire) = NewOutbox(pauseAt);
        outbox.Append(GoodHello, Hello.MaxBytes, Hello.Write);
        await DeliverAsync(wire);
        Assert.Equal(EntryKind.HelloAccepted, (await NextAsync()).Kind);
        return (outbox, wire);
    }

    /// <summary>Delivers what is on the wire: everything that was appended, as one read, unless the outbox pauses.</summary>
    public async Task DeliverAsync(Pipe wire)
    {
        if (_unpaused.TryGetValue(wire, out var outbox))
        {
            await outbox.WrittenAsync();
        }

        var read = await wire.Reader.ReadAsync();
        foreach (var segment in read.Buffer)
        {
            await _toListener.Writer.WriteAsync(segment);
        }

        wire.Reader.AdvanceTo(read.Buffer.End);
    }

    public async Task DeliverAsync(byte[] bytes) => await _toListener.Writer.WriteAsync(bytes);

    public Task HangUpAsync() => _toListener.Writer.CompleteAsync().AsTask();

    /// <summary>Returns the next entry from the listener.</summary>
    public async Task<(EntryKind Kind, byte[] Body)> NextAsync()
    {
        while (_received.Entries.Count == 0)
        {
            Assert.True(await _reader.ReadAsync(CancellationToken.None), "the listener closed the connection");
        }

        var entry = _received.Entries[0];
        _received.Entries.RemoveAt(0);
        return entry;
    }

    private sealed class Host(WireRig rig)
        : ServiceHost(rig.Options.ServiceDefaults with { Name = "s" }, 1 << 20, rig.Clock)
    {
        public override int Pending => 0;

        public override Task DrainAsync(CancellationToken cancellation) => Task.CompletedTask;

        public override void Accept(in IncomingRequest request)
        {
            if (Begin(request) is { } begun)
            {
                rig.Ran.Enqueue(request);
                if (begun.Payload.Span.SequenceEqual("block"u8))
                {
                    rig.Unblock.Wait();
                }

                request.Answer(AttemptReply.Replied(begun.Payload));
            }
        }
    }
}
