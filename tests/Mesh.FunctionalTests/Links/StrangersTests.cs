using System.Net.Sockets;
using System.Text;
using Mesh.FunctionalTests.Nodes;
using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Links;

/// <summary>The data port of a real node, and what strangers send to it.</summary>
public sealed class StrangersTests(StrangersTests.TwoNodes nodes) : IClassFixture<StrangersTests.TwoNodes>
{
    private readonly TestCluster _cluster = nodes.Cluster;

    public static TheoryData<byte[]> Sendings => new()
    {
        Encoding.ASCII.GetBytes("GET / HTTP/1.1\r\nHost: mesh\r\n\r\n"),
        new byte[] { 0x16, 0x03, 0x01, 0x02, 0x00, 0x01, 0x00, 0x01, 0xfc, 0x03, 0x03 }, // a TLS hello
        Enumerable.Repeat((byte)0xff, 100_000).ToArray(),
        new byte[] { 40, 0, 0, 0, 1 }, // part of a hello, and then nothing
    };

    [Theory]
    [MemberData(nameof(Sendings))]
    public async Task AStrangerIsHungUpOnAndNobodyElseIsHarmed(byte[] bytes)
    {
        using var socket = new TcpClient();
        await socket.ConnectAsync("127.0.0.1", _cluster[0].State.View.Self!.DataPort);
        try
        {
            await socket.GetStream().WriteAsync(bytes);
            await RequestsWork();
            while (await socket.GetStream().ReadAsync(new byte[100]).AsTask().WaitAsync(Patience) > 0)
            {
            }
        }
        catch (IOException)
        {
            // The node closed the connection with unread bytes, which is a reset.
        }

        await RequestsWork();
    }

    private async Task RequestsWork()
    {
        for (var i = 0; i < 20; i++)
        {
            foreach (var node in _cluster.Nodes)
            {
                Assert.True((await node.Client.SendAsync("echo", $"key-{i}", "hello"u8.ToArray())).IsReplied);
            }
        }
    }

    public sealed class TwoNodes : IAsyncLifetime
    {
        internal TestCluster Cluster { get; private set; } = null!;

        public async Task InitializeAsync() => Cluster = await TestCluster.StartAsync(
            2, mesh => mesh.AddService<EchoHandler>("echo"), "mesh.links.hello-timeout = 1s");

        public async Task DisposeAsync() => await Cluster.DisposeAsync();
    }
}
