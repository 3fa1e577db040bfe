using Mesh.Contracts;
using Mesh.Tests.Support;
using Xunit.Abstractions;

namespace Mesh.Tests.Simulation.Overload;

/// <summary>Queues that get more calls than they can run. Each test runs on the thread pool, where continuations run inline.</summary>
public sealed class OverloadTests(ITestOutputHelper output)
{
    private static readonly double[] Loads = [1.2, 2, 10];
    private static readonly (bool IgnoresToken, int Retries)[] Behaviors = [(false, 0), (true, 0), (false, 2), (true, 2)];

    [Theory]
    [InlineData(QueueKind.StoredKey, 50)]
    [InlineData(QueueKind.CommittingKey, 50)]
    [InlineData(QueueKind.CommittingKey, 2)] // reaches mailbox-limit
    [InlineData(QueueKind.KeyInMemory, 50)]
    [InlineData(QueueKind.Stateless, 50)]
    public Task ImpatientCallers_AboveTheCapacity_GetTheRateAndQuickOutcomes(QueueKind kind, int methodMilliseconds) => Task.Run(() =>
    {
        foreach (var (load, cancels) in new[] { (1.5, true), (1.5, false), (4, true), (4, false), (10, true), (10, false) })
        {
            var run = new OverloadRun(kind, methodMilliseconds, hocon: "mesh.service-defaults.concurrency = 8")
            {
                Patience = TimeSpan.FromSeconds(2),
                CallersCancel = cancels,
            };

            Assert.InRange(run.Offer(load, seconds: 15), 0.85, 1.05);

            run.Pass(2);
            var fromFifthSecond = run.Calls.Where(call => call.SentAt.TotalSeconds >= 4).ToArray();
            var slowOutcomes = fromFifthSecond.Count(call => (call.AnsweredAt!.Value - call.SentAt).TotalSeconds >= 1.5);
            Assert.InRange(slowOutcomes, 0, fromFifthSecond.Length / 100);
            Assert.NotEqual(0, run.Host.Shed.Count);
            Assert.Equal(0, run.Host.Pending);
            Mentions.Any(run.Log.All, "Queue wait exceeded", "'s'", "is overloaded", "1s");
        }
    });

    [Theory]
    [InlineData(QueueKind.Stateless, 200, 10)]
    [InlineData(QueueKind.Stateless, 2_000, 100)]
    [InlineData(QueueKind.KeyInMemory, 10, 30)]
    [InlineData(QueueKind.KeyInMemory, 200, 300)]
    [InlineData(QueueKind.StoredKey, 10, 30)]
    [InlineData(QueueKind.StoredKey, 200, 300)]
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

        Assert.All(rates, rate => Assert.InRange(rate, 0.9, 1.05));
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

        Assert.InRange(run.Offer(load, seconds: 40), 0.9, 1.05);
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
    public Task Burst_TenSecondsAfterAnOverload_Succeeds(QueueKind kind, int methodMilliseconds, int count) => Task.Run(() =>
    {
        var run = new OverloadRun(kind, methodMilliseconds);
        run.Offer(2, seconds: 20);
        run.Pass(11.1);
        var burst = run.Burst(count);
        run.Pass(20);

        Assert.NotEqual(0, run.Host.Shed.Count);
        Assert.All(burst, call => Assert.True(call.HasSucceeded));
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
    public Task Queue_SettingIsOff_ShedsNothing() => Task.Run(() =>
    {
        var run = new OverloadRun(QueueKind.KeyInMemory, 200, hocon: "mesh.service-defaults.max-queue-wait = off");
        run.Offer(2, seconds: 50);

        Assert.DoesNotContain(run.Calls, call => call.IsOverloaded);
    });

    [Theory]
    [InlineData(QueueKind.KeyInMemory)]
    [InlineData(QueueKind.Stateless)]
    public Task Calls_WithDeadlinesBelowTheLimit_KeepTheRate(QueueKind kind) => Task.Run(() =>
    {
        var run = new OverloadRun(kind, 100, hocon: "mesh.service-defaults.concurrency = 8");
        run.Offer(3, seconds: 5, TimeSpan.FromMilliseconds(600));

        Assert.InRange(run.Offer(3, seconds: 20, TimeSpan.FromMilliseconds(600)), 0.9, 1.05);
    });

    [Theory]
    [InlineData(QueueKind.StoredKey, "mailbox-limit = 60")]
    [InlineData(QueueKind.StoredKey, "queue-limit = 60")]
    [InlineData(QueueKind.Stateless, "queue-limit = 60, concurrency = 1")]
    public Task Queue_TooFullToGrow_IsStillOverloaded(QueueKind kind, string settings) => Task.Run(() =>
    {
        var run = new OverloadRun(kind, 50, hocon: $"mesh.service-defaults {{ {settings} }}") { Patience = TimeSpan.FromSeconds(2) };
        run.Offer(10, seconds: 4);

        Assert.InRange(run.Offer(10, seconds: 10), 0.9, 1.05);
    });

    [Fact]
    public Task OtherKey_BesideAnOverloadedKey_GetsItsBurstAnswered() => Task.Run(() =>
    {
        var run = new OverloadRun(QueueKind.StoredKey, 50);
        run.Offer(4, seconds: 5);
        var burst = run.Burst(300, "other");
        run.Offer(4, seconds: 20);

        Assert.All(burst, call => Assert.True(call.HasSucceeded));
    });

    [Theory]
    [InlineData(QueueKind.StoredKey)]
    [InlineData(QueueKind.Stateless)]
    public Task CallsOfBackgroundWork_InAnOverloadedQueue_WaitWhileOthersAreRejected(QueueKind kind) => Task.Run(() =>
    {
        var run = new OverloadRun(kind, 50, hocon: "mesh.service-defaults.concurrency = 1");
        run.Offer(4, seconds: 5);
        run.Metadata = RequestMetadata.Create(isBackground: true);
        var exempt = run.Burst(40);
        run.Metadata = null;
        var behind = run.Burst(1)[0];
        run.Pass(5);

        Assert.All(exempt, call => Assert.True(call.HasSucceeded));
        Assert.True(behind.IsOverloaded);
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
        var safeguards = hasShares ? null : Safeguards.All.Without(Safeguard.QueueShares);
        var run = new OverloadRun(QueueKind.StoredKey, 10, safeguards, hocon: "mesh.service-defaults.queue-limit = 4096");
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
