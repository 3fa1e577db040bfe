using Mesh.Contracts;
using Mesh.Tests.Support;

namespace Mesh.Tests.Simulation.Overload;

/// <summary>Callers that leave long before their deadlines. Each test runs on the thread pool, where continuations run inline.</summary>
public sealed class MaxQueueWaitTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongLimit = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    [Theory]
    [InlineData(QueueKind.StoredKey, 50, 30)]
    [InlineData(QueueKind.StoredKey, 700, 300)]
    [InlineData(QueueKind.KeyInMemory, 50, 30)]
    [InlineData(QueueKind.Stateless, 700, 3)]
    public Task ImpatientCallers_WithTheLimit_KeepTheRate(QueueKind kind, int methodMilliseconds, int seconds) => Task.Run(() =>
    {
        foreach (var (load, cancels) in new[] { (1.5, true), (1.5, false), (4, true), (10, false) })
        {
            var run = new OverloadRun(kind, methodMilliseconds, maxQueueWait: Limit) { Patience = Patience, CallersCancel = cancels };
            run.Offer(load, seconds: 2);

            Assert.InRange(run.Offer(load, seconds), 0.85, 1.1);

            // The calls of the first second have also waited for the first call.
            Assert.DoesNotContain(run.Calls, call => call.SentAt > Limit && (call.AnsweredAt ?? run.Now) - call.SentAt >= Patience);
            Assert.DoesNotContain(run.Calls, call => call is { IsOverloaded: true, StartedAt: not null });
        }
    });

    [Theory]
    [InlineData(QueueKind.StoredKey, 50, 1.5, 60)]
    [InlineData(QueueKind.StoredKey, 50, 10, 60)]
    [InlineData(QueueKind.Stateless, 700, 4, 15)]
    public Task CallersThatCancel_BeforeALongLimit_GetMostOfTheRate(QueueKind kind, int methodMilliseconds, double load, int seconds) => Task.Run(() =>
    {
        var run = new OverloadRun(kind, methodMilliseconds, maxQueueWait: LongLimit) { Patience = Patience, CallersCancel = true };
        run.Offer(load, seconds: 10);

        Assert.InRange(run.Offer(load, seconds), 0.6, 1.1);
        Mentions.Any(run.Log.All, "Queue overloaded");
    });

    [Theory]
    [InlineData(QueueKind.StoredKey, 200, 1.6)]
    [InlineData(QueueKind.Stateless, 700, 4)]
    public Task CallersThatCancel_WithoutTheLimit_CauseNoRejection(QueueKind kind, int methodMilliseconds, double load) => Task.Run(() =>
    {
        var run = new OverloadRun(kind, methodMilliseconds) { Patience = Patience, CallersCancel = true };

        run.Offer(load, seconds: 25);

        Assert.Contains(run.Calls, call => call.StartedAt - call.SentAt > Patience * 0.9);
        Assert.DoesNotContain(run.Calls, call => call.IsOverloaded);
    });

    [Fact]
    public Task Burst_ThreeCallersCancelInTurn_ShedsNoOtherCall() => Task.Run(() =>
    {
        var run = new OverloadRun(QueueKind.StoredKey, 1_000, maxQueueWait: LongLimit) { HasFixedTimes = true };
        var calls = run.Burst(10);
        run.Pass(1);
        foreach (var call in calls[1..4])
        {
            run.Pass(0.2);
            run.Cancel(call);
        }

        run.Pass(10);

        Assert.All(calls[4..], call => Assert.True(call.HasSucceeded));
    });

    [Fact]
    public Task Burst_OneTokenCancelsItsRunningCalls_ShedsNoOtherCall() => Task.Run(() =>
    {
        var run = new OverloadRun(QueueKind.Stateless, 1_000, maxQueueWait: LongLimit) { HasFixedTimes = true };
        var calls = run.Burst(4 * 256);
        run.Pass(1.1);
        Array.ForEach(calls[256..512], run.Cancel);
        run.Pass(5);

        Assert.All(calls[512..], call => Assert.True(call.HasSucceeded));
    });

    [Theory]
    [InlineData(QueueKind.KeyInMemory, 1)]
    [InlineData(QueueKind.Stateless, 256)]
    public Task Burst_BehindTheFirstCall_CountsOnlyItsLaterWait(QueueKind kind, int places) => Task.Run(() =>
    {
        var run = new OverloadRun(kind, 600, maxQueueWait: Limit) { HasFixedTimes = true };
        var calls = run.Burst(4 * places);
        run.Pass(5);

        Assert.All(calls[..(3 * places)], call => Assert.True(call.HasSucceeded));
        Assert.All(calls[(3 * places)..], call => Assert.InRange(call.IsOverloaded ? call.AnsweredAt!.Value.TotalSeconds : 0, 1.58, 1.62));
        Assert.Equal(places, run.Host.Shed.Count);
        Mentions.Any(run.Log.All, "Queue wait exceeded", "'s'", "1s");
    });

    [Fact]
    public Task Call_BehindBackgroundWork_Runs() => Task.Run(() =>
    {
        var run = new OverloadRun(QueueKind.StoredKey, 2_000, maxQueueWait: Limit);
        SimulatedCall[] calls =
            [.. run.Burst(1), .. run.Burst(1, kind: RequestKind.MailboxTurn), .. run.Burst(1, kind: RequestKind.TimerTurn), .. run.Burst(1)];
        run.Pass(20);

        Assert.All(calls, call => Assert.True(call.HasSucceeded));
    });

    [Fact]
    public Task BackgroundWork_BehindCalls_Runs() => Task.Run(() =>
    {
        var run = new OverloadRun(QueueKind.StoredKey, 2_000, maxQueueWait: Limit);
        run.Burst(2);
        var (turn, caller) = (run.Burst(1, kind: RequestKind.MailboxTurn)[0], run.Burst(1)[0]);
        run.Metadata = RequestMetadata.Create(isBackground: true);
        var nested = run.Burst(1)[0];
        run.Pass(20);

        Assert.Equal((true, true, true), (turn.HasSucceeded, caller.IsOverloaded, nested.HasSucceeded));
    });

    [Fact]
    public Task Calls_WaitingForAnUnavailableStore_AreNotRejected() => Task.Run(() =>
    {
        var run = new OverloadRun(QueueKind.StoredKey, 50, maxQueueWait: Limit);
        run.Offer(0.5, seconds: 1);
        run.StoreMayBeLost = true;
        run.Offer(0.5, seconds: 15);

        Assert.Equal(0, run.Host.Shed.Count);
    });
}
