using Microsoft.Extensions.Time.Testing;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests;

public sealed class ClockTests(ITestOutputHelper output)
{
    private readonly TestServices _test = new(output);

    [Fact]
    public async Task AnIdleKeyIsPassivatedByTheTestsClock()
    {
        await using var cluster = await _test.StartAsync(1);
        await TestServices.SendAsync(cluster, "note", "hello");

        _test.Clock.Advance(TimeSpan.FromMinutes(1));
        Assert.Empty(_test.Store.Saved);

        _test.Clock.Advance(TimeSpan.FromMinutes(2));
        await cluster.Settle();
        Assert.Equal("hello", _test.Store.Saved["anna"]);
    }

    [Fact]
    public async Task TimersOfActorsFollowTheTestsClock()
    {
        await using var cluster = await _test.StartAsync(1);
        Assert.Equal("1", await TestServices.SendAsync(cluster, "counter", "later"));

        _test.Clock.Advance(TimeSpan.FromMinutes(9));
        Assert.Equal("2", await TestServices.SendAsync(cluster, "counter"));

        _test.Clock.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal("4", await TestServices.SendAsync(cluster, "counter"));
    }

    [Fact]
    public async Task DelaysAndDeadlinesFollowTheTestsClock()
    {
        await using var cluster = await _test.StartAsync(1);
        var patient = cluster.Client.SendAsync("slow", null, "x"u8.ToArray(), new() { Deadline = TimeSpan.FromSeconds(25) }).AsTask();
        var hasty = cluster.Client.SendAsync("slow", null, "x"u8.ToArray(), new() { Deadline = TimeSpan.FromSeconds(15) }).AsTask();

        await TestServices.SendAsync(cluster, "counter"); // behind both on their link: Settle doesn't see a thread that stalls while it writes
        await cluster.Settle();
        _test.Clock.Advance(TimeSpan.FromSeconds(16));
        Assert.Equal(Reason.DeadlineExceeded, (await hasty).Reason);
        Assert.False(patient.IsCompleted);

        _test.Clock.Advance(TimeSpan.FromSeconds(5));
        Assert.True((await patient).IsReplied);
    }

    [Fact]
    public async Task TheClockWaitsForServicesAlsoOnTheThreadThatBroughtAReply() => await Task.Run(async () => // without xunit's context
    {
        await using var cluster = await _test.StartAsync(1);
        for (var minutes = 0; minutes < 20; minutes += 3)
        {
            await TestServices.SendAsync(cluster, "note", $"{minutes}").ConfigureAwait(false);
            _test.Clock.Advance(TimeSpan.FromMinutes(3));
            Assert.Equal($"{minutes}", _test.Store.Saved["anna"]);
        }
    });

    [Fact]
    public async Task TheClockMayBeTheSystems()
    {
        await using var cluster = await MeshTestCluster.StartAsync(1, TimeProvider.System, mesh => mesh.AddService<Counter>("counter"));

        Assert.Equal("1", await TestServices.SendAsync(cluster, "counter"));
    }

    [Fact]
    public async Task AYearSetsEachTimerOffOnce()
    {
        var clock = new CountingClock();
        await using var cluster = await MeshTestCluster.StartAsync(
            1, clock, mesh => mesh.AddService<IBasket, BasketService>(), new() { Log = output.WriteLine });
        await cluster.Get<IBasket>("anna").Add("tea", 2); // it has state, and a reminder

        clock.Advance(TimeSpan.FromDays(365));

        Assert.Empty(await cluster.Get<IBasket>("anna").Show()); // the reminder has cleared it
        Assert.InRange(clock.MostCalls, 1, 2); // each call costs a test as much as a request: a timer that repeats would take minutes
    }

    /// <summary>Counts what a timer of the cluster is called.</summary>
    private sealed class CountingClock : FakeTimeProvider
    {
        private int _mostCalls;

        public int MostCalls => _mostCalls;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var calls = 0;
            return base.CreateTimer(
                given =>
                {
                    _mostCalls = Math.Max(_mostCalls, ++calls); // called by Advance, on the test's thread
                    callback(given);
                },
                state,
                dueTime,
                period);
        }
    }
}
