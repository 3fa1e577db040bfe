using Mesh.Contracts;
using Xunit.Abstractions;

namespace Mesh.Tests.Simulation.Overload;

/// <summary>Queues that get more calls than they can run. Each test runs on the thread pool, where continuations run inline.</summary>
public sealed class OverloadTests(ITestOutputHelper output)
{
    private static readonly double[] Loads = [1.2, 2, 10];
    private static readonly (bool IgnoresToken, int Retries)[] Behaviors = [(false, 0), (true, 0), (false, 2), (true, 2)];

    /// <summary>Each duration is long enough for the queue to fill, or for its wait to reach the deadline.</summary>
    [Theory]
    [InlineData(QueueKind.Stateless, 10, 1)]
    [InlineData(QueueKind.Stateless, 200, 20)]
    [InlineData(QueueKind.Stateless, 2_000, 100)]
    [InlineData(QueueKind.KeyInMemory, 10, 80)]
    [InlineData(QueueKind.KeyInMemory, 200, 300)]
    [InlineData(QueueKind.KeyInMemory, 2_000, 3_000)]
    [InlineData(QueueKind.StoredKey, 10, 80)]
    [InlineData(QueueKind.StoredKey, 200, 300)]
    [InlineData(QueueKind.StoredKey, 2_000, 900)]
    public Task Queue_AboveItsCapacity_KeepsItsRate(QueueKind kind, int methodMilliseconds, int seconds) => Task.Run(() =>
    {
        var (rates, seed) = (new List<double>(), 0UL);
        foreach (var load in Loads)
        {
            foreach (var (ignoresToken, retries) in Behaviors)
            {
                var run = new OverloadRun(kind, methodMilliseconds, seed: ++seed) { IgnoresToken = ignoresToken, Retries = retries };
                run.Offer(load, seconds: methodMilliseconds / 1_000.0); // no call can end earlier
                rates.Add(run.Offer(load, seconds));
                output.WriteLine(
                    $"{kind} {methodMilliseconds} ms, {load}x, ignores token {ignoresToken}, {retries} retries: {rates[^1]:P0}");

                Assert.Contains(run.Calls, call => call.IsOverloaded);
                Assert.DoesNotContain(run.Calls, call => call is { IsOverloaded: true, StartedAt: not null });
            }
        }

        // A deadline of 5 s leaves room for only one waiting call of 2 s, so random arrivals leave that key idle at times.
        var minRate = (kind, methodMilliseconds) is (QueueKind.KeyInMemory, 2_000) ? 0.8 : 0.9;
        Assert.All(rates, rate => Assert.InRange(rate, minRate, 1.05));
    });

    [Theory]
    [InlineData(1.2)]
    [InlineData(2)]
    [InlineData(10)]
    public Task Queue_RejectedCallsReturnInWaves_KeepsItsRate(double load) => Task.Run(() =>
    {
        var run = new OverloadRun(QueueKind.Stateless, 2_000) { Retries = 2, HasFixedTimes = true };
        run.Burst(640);
        run.Offer(load, seconds: 9);

        Assert.InRange(run.Offer(load, seconds: 40), 0.98, 1.05);
    });

    [Theory]
    [InlineData(QueueKind.Stateless, 2_000)]
    [InlineData(QueueKind.KeyInMemory, 200)]
    [InlineData(QueueKind.StoredKey, 200)]
    public Task Queue_WithoutShedding_Collapses(QueueKind kind, int methodMilliseconds) => Task.Run(() =>
    {
        var run = new OverloadRun(kind, methodMilliseconds, Safeguards.All.Without(Safeguard.LoadShedding));
        run.Offer(2, seconds: 50);

        Assert.InRange(run.Offer(2, seconds: 20), 0, 0.5);
    });

    [Theory]
    [InlineData(QueueKind.Stateless, 1_000, 768)]
    [InlineData(QueueKind.StoredKey, 50, 380)]
    public Task Burst_BeforeAndAfterAnOverload_Succeeds(QueueKind kind, int methodMilliseconds, int count) => Task.Run(() =>
    {
        var run = new OverloadRun(kind, methodMilliseconds);
        var before = run.Burst(count);
        run.Pass(20);
        run.Offer(2, seconds: 50);
        run.Pass((run.Deadline.TotalSeconds / 10) + 0.15);
        var after = run.Burst(count);
        run.Pass(20);

        Assert.NotEqual(0, run.Host.Shed.Count);
        Assert.InRange(run.Log.All.Count(line => line.StartsWith("Queue overloaded", StringComparison.Ordinal)), 1, 6);
        Assert.All([.. before, .. after], call => Assert.True(call.HasSucceeded));
        Assert.Equal(0, run.Host.Pending);
    });

    [Theory]
    [InlineData(QueueKind.Stateless, 2_000, 2)]
    [InlineData(QueueKind.Stateless, 2_000, 10)]
    [InlineData(QueueKind.StoredKey, 50, 2)]
    [InlineData(QueueKind.StoredKey, 50, 10)]
    public Task Latency_OverloadEndsDuringShedding_RecoversInFiveSeconds(QueueKind kind, int methodMilliseconds, int load) => Task.Run(() =>
    {
        var run = new OverloadRun(kind, methodMilliseconds);
        while (run.Host.Shed.Count == 0 && run.Now < TimeSpan.FromMinutes(1))
        {
            run.Offer(load, seconds: 1);
        }

        run.Offer(0.5, seconds: 5);
        var probe = run.Burst(1)[0];
        run.Pass(20);

        Assert.InRange((probe.StartedAt - probe.SentAt)!.Value.TotalSeconds, 0, 0.3);
    });

    [Fact]
    public Task Workers_ThatKeepTheQueueLongAfterAnOverload_SucceedAgain() => Task.Run(() =>
    {
        var run = new OverloadRun(QueueKind.StoredKey, 50);
        for (var worker = 0; worker < 300; worker++)
        {
            run.StartWorker();
        }

        run.Offer(2, seconds: 10);
        run.Pass(run.Deadline.TotalSeconds);
        run.Pass(run.Deadline.TotalSeconds);
        var shed = run.Host.Shed.Count;
        run.Pass(60);

        Assert.NotEqual(0, shed);
        Assert.Equal(shed, run.Host.Shed.Count);
    });

    [Fact]
    public Task Queue_SettingIsOff_ShedsNothing() => Task.Run(() =>
    {
        var run = new OverloadRun(QueueKind.KeyInMemory, 200, hocon: "mesh.service-defaults.load-shedding = off");
        run.Offer(2, seconds: 50);

        Assert.Equal(0, run.Host.Shed.Count);
    });

    [Fact]
    public Task Burst_WithALongerDeadlineWhileTheQueueSheds_Succeeds() => Task.Run(() =>
    {
        var run = new OverloadRun(QueueKind.KeyInMemory, 200);
        run.Offer(2, seconds: 40);
        var burst = run.Burst(10, deadline: TimeSpan.FromSeconds(9));
        run.Pass(20);

        Assert.All(burst, call => Assert.True(call.HasSucceeded));
    });

    [Fact]
    public Task Call_WithLittleTimeLeftLongAfterAnOverload_Succeeds() => Task.Run(() =>
    {
        var run = new OverloadRun(QueueKind.KeyInMemory, 1_000) { HasFixedTimes = true };
        run.Offer(2, seconds: 40);
        run.Pass(25);
        run.Burst(4);
        run.Pass(0.15);
        var last = run.Burst(1)[0];
        run.Pass(20);

        Assert.True(last.HasSucceeded);
    });

    [Fact]
    public Task Queue_WhoseQuickCallsStillSucceed_Sheds() => Task.Run(() =>
    {
        var run = new OverloadRun(QueueKind.KeyInMemory, 200) { HasQuickCalls = true };
        run.Offer(4, seconds: 50);

        Assert.NotEqual(0, run.Host.Shed.Count);
    });

    [Fact]
    public Task Burst_BehindShortDeadlinesThatTimeOut_Succeeds() => Task.Run(() =>
    {
        var run = new OverloadRun(QueueKind.KeyInMemory, 200);
        for (var call = 0; call < 20; call++)
        {
            run.Burst(1, deadline: TimeSpan.FromMilliseconds(500 + (50 * call)));
        }

        var burst = run.Burst(15);
        run.Pass(20);

        Assert.NotEqual(0, run.Host.Shed.Count);
        Assert.All(burst, call => Assert.True(call.HasSucceeded));
    });

    [Fact]
    public Task Calls_WaitingForAnUnavailableStore_AreNotShed() => Task.Run(() =>
    {
        var run = new OverloadRun(QueueKind.StoredKey, 50) { StoreMayBeLost = true };
        run.Offer(0.5, seconds: 60);

        Assert.DoesNotContain(run.Calls, call => call.IsOverloaded);
    });

    [Fact]
    public Task ReadsAndBackgroundWork_WhileTheKeySheds_Run() => Task.Run(() =>
    {
        var run = new OverloadRun(QueueKind.StoredKey, 50);
        run.Offer(2, seconds: 50);
        RequestKind[] kinds = [RequestKind.ReadOnlyCall, RequestKind.MailboxTurn, RequestKind.TimerTurn];
        var exempt = kinds.SelectMany(kind => run.Burst(50, kind: kind)).ToArray();
        run.Offer(2, seconds: 20);

        Assert.All(exempt, call => Assert.True(call.HasSucceeded));
    });

    [Fact]
    public Task Reads_AboveTheLimitOfTheirKey_KeepTheirRate() => Task.Run(() =>
    {
        var run = new OverloadRun(QueueKind.StoredKey, 2_000);

        // 1,024 reads of 2 s run at a time, so this is twice the capacity.
        for (var step = 0; step < 300; step++)
        {
            run.Burst(102, kind: RequestKind.ReadOnlyCall);
            run.Pass(0.1);
        }

        run.Pass(3);
        Assert.All(run.Calls, call => Assert.True(call.HasSucceeded || call.IsOverloaded));
        Assert.InRange(run.Calls.Count(call => call.HasSucceeded) / 30.0, 0.95 * 512, 1.1 * 512);
    });

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public Task QuietKey_BesideFourFullKeys_IsAnsweredOnlyWithShares(bool areReads, bool hasShares) => Task.Run(() =>
    {
        var run = new OverloadRun(QueueKind.StoredKey, 10, hasShares ? null : Safeguards.All.Without(Safeguard.QueueShares));
        var kind = areReads ? RequestKind.ReadOnlyCall : RequestKind.Call;
        var full = Enumerable.Range(0, 4).SelectMany(key => run.Burst(1_024, $"full-{key}", kind: kind)).ToArray();
        var quiet = run.Burst(10, "quiet");
        run.Pass(20);
        var spread = Enumerable.Range(0, 500).SelectMany(key => run.Burst(10, $"{key}")).ToArray();
        run.Pass(1);

        Assert.All(full, call => Assert.True(call.HasSucceeded));
        Assert.All(quiet, call => Assert.Equal(hasShares, call.HasSucceeded));
        Assert.Equal(run.Host.Definition.QueueLimit, spread.Count(call => call.HasSucceeded));
    });
}
