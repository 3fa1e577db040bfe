namespace Mesh.Tests.Simulation.Overload;

/// <summary>Long waits that are no overload. Each test runs on the thread pool, where continuations run inline.</summary>
public sealed class OrdinaryTrafficTests
{
    [Theory]
    [InlineData(QueueKind.StoredKey, 50, 50)]
    [InlineData(QueueKind.StoredKey, 50, 300)]
    [InlineData(QueueKind.CommittingKey, 10, 1_000)]
    [InlineData(QueueKind.KeyInMemory, 50, 80)]
    [InlineData(QueueKind.Stateless, 500, 1_000)]
    [InlineData(QueueKind.Stateless, 50, 20_000)]
    public Task Burst_ThatMeetsItsDeadlines_Succeeds(QueueKind kind, int methodMilliseconds, int count) => Task.Run(() =>
    {
        var run = new OverloadRun(kind, methodMilliseconds);
        run.Burst(count);

        AssertAllSucceed(run);
    });

    [Fact]
    public Task Burst_ThatArrivesOverTwoSeconds_Succeeds() => Task.Run(() =>
    {
        var run = new OverloadRun(QueueKind.StoredKey, 50);
        run.Offer(7, seconds: 2);

        AssertAllSucceed(run);
    });

    [Fact]
    public Task Burst_BesideRandomCallsAtHalfLoad_Succeeds() => Task.Run(() =>
    {
        var run = new OverloadRun(QueueKind.StoredKey, 50);
        run.Burst(300);
        run.Offer(0.5, seconds: 60);

        AssertAllSucceed(run);
    });

    [Fact]
    public Task Call_BehindACallOfEightSeconds_Succeeds() => Task.Run(() =>
    {
        var run = new OverloadRun(QueueKind.StoredKey, 50);
        run.Offer(0.5, seconds: 1);
        run.Stall(seconds: 8);
        run.Burst(1);
        run.Pass(0.2);
        var behind = run.Burst(1)[0];

        AssertAllSucceed(run);
        Assert.InRange((behind.StartedAt!.Value - behind.SentAt).TotalSeconds, 7.8, 8.5);
    });

    [Theory]
    [InlineData(QueueKind.StoredKey, 50)]
    [InlineData(QueueKind.CommittingKey, 10)]
    [InlineData(QueueKind.Stateless, 200)]
    public Task Calls_DuringAPauseOfThreeSecondsAtHalfLoad_Succeed(QueueKind kind, int methodMilliseconds) => Task.Run(() =>
    {
        var run = new OverloadRun(kind, methodMilliseconds);
        run.Offer(0.5, seconds: 2);
        run.Stall(seconds: 3);
        run.Offer(0.5, seconds: 10);

        AssertAllSucceed(run);
        Assert.Contains(run.Calls, call => call.StartedAt - call.SentAt > TimeSpan.FromSeconds(2));
    });

    [Theory]
    [InlineData(QueueKind.StoredKey, 50, 32)]
    [InlineData(QueueKind.StoredKey, 50, 300)]
    [InlineData(QueueKind.Stateless, 500, 1_500)]
    public Task Workers_ThatAwaitTheirCalls_Succeed(QueueKind kind, int methodMilliseconds, int workers) => Task.Run(() =>
    {
        var run = new OverloadRun(kind, methodMilliseconds);
        for (var worker = 0; worker < workers; worker++)
        {
            run.StartWorker();
        }

        run.Pass(60);

        Assert.InRange(run.Calls.Count(call => call.HasSucceeded), 0.95 * 60 * run.Capacity, int.MaxValue);
        Assert.DoesNotContain(run.Calls, call => call is { AnsweredAt: not null, HasSucceeded: false });
    });

    [Fact]
    public Task SlowCalls_AtRandomTimesAndHalfLoad_AreRarelyRejected() => Task.Run(() =>
    {
        var run = new OverloadRun(QueueKind.StoredKey, 700);
        run.Offer(0.5, seconds: 5_000);

        Assert.InRange(run.Calls.Count(call => call.IsOverloaded), 0, run.Calls.Count / 100);
    });

    [Fact]
    public Task Calls_WaitingForAnUnavailableStore_AreNotRejected() => Task.Run(() =>
    {
        var run = new OverloadRun(QueueKind.StoredKey, 50) { StoreMayBeLost = true };
        run.Offer(0.5, seconds: 60);

        Assert.DoesNotContain(run.Calls, call => call.IsOverloaded);
    });

    private static void AssertAllSucceed(OverloadRun run)
    {
        run.Pass(20);

        Assert.All(run.Calls, call => Assert.True(call.HasSucceeded));
        Assert.Empty(run.Log.All);
    }
}
