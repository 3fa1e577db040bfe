using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Mesh.Hosting;
using Mesh.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Hosting;

public sealed class PortCheckTests
{
    private readonly SkippingClock _clock = new();
    private readonly List<string> _said = [];

    [Fact]
    public async Task APortOfAnOutgoingConnectionMayBecomeFree()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        using var client = new TcpClient();
        await client.ConnectAsync((IPEndPoint)server.LocalEndpoint);

        var held = Assert.Single(PortCheck.Find([Port(client.Client.LocalEndPoint!)]));
        var taken = Assert.Single(PortCheck.Find([Port(server.LocalEndpoint)]));

        Assert.True(held.MayPass);
        Assert.Contains("an outgoing connection of this machine is using the port", held.Text, StringComparison.Ordinal);
        Assert.False(taken.MayPass);
        Mentions.All(taken.Text, "free port", "already in use", "127.0.0.1");
    }

    [LinuxFact(Requires.Programs)]
    public async Task Find_WhileChildProcessesStart_LeavesThePortFree()
    {
        var endpoint = new IPEndPoint(IPAddress.Loopback, Ports.Free());
        var children = Task.Run(async () =>
        {
            for (var i = 0; i < 40; i++)
            {
                using var child = Process.Start("true");
                await child.WaitForExitAsync();
            }
        });

        do
        {
            Assert.Empty(PortCheck.Find([Port(endpoint)]));
        }
        while (!children.IsCompleted);

        await children;
    }

    [Fact]
    public async Task ANodeWaitsForSuchAPortAndSaysSoOnce()
    {
        var looks = 0;

        Assert.Empty(await WaitAsync(() => ++looks < 5 ? [Held] : []));

        Assert.Equal(5, looks);
        Assert.Equal("held. Waiting for up to 75 s.", Assert.Single(_said));
    }

    [Fact]
    public async Task Wait_PortStaysInUse_EndsAfterTheMaximumWait()
    {
        var began = _clock.GetTimestamp();

        Assert.True(PortCheck.MayPass([.. await WaitAsync(() => [Held])]));

        Assert.InRange(_clock.GetElapsedTime(began), PortCheck.MaxWait, PortCheck.MaxWait + TimeSpan.FromSeconds(1));
    }

    [Fact]
    public async Task WhereSomethingListensItDoesNotWait()
    {
        Assert.Equal(2, (await PortCheck.WaitAsync(() => [Held, new("b", "taken.")], _clock, _said.Add)).Length);

        Assert.Empty(_said);
    }

    private static PortFault Held => new("a", "held.", MayPass: true);

    private static ListeningPort Port(EndPoint endpoint) => new("host", "127.0.0.1", "port", ((IPEndPoint)endpoint).Port);

    private async Task<IEnumerable<PortFault>> WaitAsync(Func<System.Collections.Immutable.ImmutableArray<PortFault>> find) =>
        await PortCheck.WaitAsync(find, _clock, _said.Add);

    /// <summary>Skips each wait as it begins. A loop that moves the clock would run ahead of a waiter that gets no processor.</summary>
    private sealed class SkippingClock : FakeTimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            Advance(dueTime);
            return timer;
        }
    }
}
