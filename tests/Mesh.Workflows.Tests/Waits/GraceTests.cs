using Mesh.Tests.Support;

namespace Mesh.Workflows.Tests.Waits;

[Collection(nameof(DelayedHopTests))] // the kit notices a missing task only while the thread pool is empty
public sealed class GraceTests : ChoresTest
{
    /// <summary>Longer than the cluster's timeout, so a wait that uses this grace fails.</summary>
    private static readonly TimeSpan Endless = TimeSpan.FromHours(1);

    [Fact]
    public async Task Settle_MethodAwaitsTheTest_NamesItOnce()
    {
        await using var cluster = await StartAsync();
        await cluster.SendAsync(messages => messages.To<IChores>("anna").Send(chores => chores.AwaitGate()));

        await cluster.Settle();
        await cluster.Settle();
        Diary.Gate.SetResult();

        Assert.Single(Log, line => Mentions.Has(line, "awaitGate", "chores/anna", "MeshTestOptions.Grace"));
    }

    [Fact]
    public async Task Settle_MethodReturnsWithinTheGrace_WaitsForItsMessage()
    {
        await using var cluster = await StartAsync(grace: Endless);
        await cluster.SendAsync(messages => messages.To<IChores>("anna").Send(chores => chores.AwaitGate()));

        var settled = cluster.Settle();
        await Assert.ThrowsAsync<TimeoutException>(() => settled.WaitAsync(TimeSpan.FromMilliseconds(500)));
        Diary.Gate.SetResult();
        await settled;

        Assert.Equal(["arrived"], Diary.Effects);
    }

    [Fact]
    public async Task Settle_MethodsAwaitTheClockAndACall_UsesNoGrace()
    {
        await using var cluster = await StartAsync(grace: Endless);
        var call = cluster.Get<IChores>("anna").CallSleeper(TimeSpan.FromSeconds(1));

        await cluster.Settle();
        Assert.False(call.IsCompleted);

        await cluster.AdvanceAsync(TimeSpan.FromSeconds(1));
        Assert.Equal(["slept"], Diary.Effects);
        await call;
    }

    [Fact]
    public async Task Settle_MessageAwaitsTheClock_UsesOnlyTheShortGrace()
    {
        await using var cluster = await StartAsync(grace: Endless);
        await cluster.SendAsync(messages => messages.To<IChores>("anna").Send(chores => chores.CallSleeper(TimeSpan.FromSeconds(1))));
        await cluster.Settle();
        var began = TimeProvider.System.GetTimestamp();

        await cluster.Settle();

        Assert.InRange(TimeProvider.System.GetElapsedTime(began), TimeSpan.FromMilliseconds(50), Endless);
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(1));
        Assert.Equal(["slept"], Diary.Effects);
    }

    [Fact]
    public async Task Settle_TaskHasLeftThePoolWithoutAnEvent_ReportsNoStall()
    {
        await using var cluster = await StartAsync();
        await cluster.SendAsync(messages => messages.To<IChores>("anna").Send(chores => chores.WaitForTask()));

        await cluster.Settle();

        Assert.Equal(["waited"], Diary.Effects);
        Assert.DoesNotContain(Log, line => Mentions.Has(line, "has been busy"));
    }

    [Fact]
    public async Task AdvanceAsync_NodeIsKilledDuringADelay_UsesNoGrace()
    {
        await using var cluster = await StartAsync(grace: Endless);
        await cluster.SendAsync(messages => messages.To<IChores>("anna").Send(chores => chores.Sleep(TimeSpan.FromSeconds(1))));
        await cluster.Settle();

        await cluster.KillOwnerOf<IChores>("anna");
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(2));

        Assert.Equal(["slept"], Diary.Effects);
    }

    [Fact]
    public async Task Settle_MethodPollsUntilTheTestEnds_ContinuesAndNamesIt()
    {
        await using var cluster = await StartAsync();
        await cluster.SendAsync(messages => messages.To<IChores>("anna").Send(chores => chores.PollGate()));

        await cluster.Settle();
        Diary.Gate.SetResult();

        Mentions.Any(Log, "The test continues", "pollGate");
    }

    [Fact]
    public void Grace_Zero_IsRefused() => Assert.Throws<ArgumentOutOfRangeException>(() => new MeshTestOptions { Grace = TimeSpan.Zero });
}
