namespace Mesh.Workflows.Tests.Waits;

public sealed class AdvanceTests : ChoresTest
{
    private double[] Seconds => [.. Diary.Entries.Select(entry => Math.Round((entry.At - Clock.Start).TotalSeconds, 2))];

    [Fact]
    public Task AdvanceAsync_RecurringReminder_RunsAtEachDueTime() => AssertRemindersAsync("");

    [Fact]
    public async Task AdvanceAsync_RecurringReminderOnSqlite_RunsAtEachDueTime()
    {
        var folder = Directory.CreateTempSubdirectory("mesh-advance");
        try
        {
            await AssertRemindersAsync($"mesh.state {{ store = sqlite, directory = \"{folder.FullName.Replace('\\', '/')}\" }}");
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public async Task AdvanceAsync_TimerOfAKey_TicksInEachPeriod()
    {
        await using var cluster = await StartAsync();
        await cluster.Get<IChores>("a").Tick(TimeSpan.FromSeconds(10));

        await cluster.AdvanceAsync(TimeSpan.FromSeconds(30));

        Assert.Equal([10, 20, 30], Seconds);
    }

    [Fact]
    public async Task AdvanceAsync_LessThanTheSweepInterval_RunsTheReminderWhenItIsDue()
    {
        await using var cluster = await StartAsync();
        await cluster.Get<IChores>("a").Remind(TimeSpan.FromMilliseconds(20));

        await cluster.AdvanceAsync(TimeSpan.FromMilliseconds(19));
        Assert.Empty(Diary.Effects);

        await cluster.AdvanceAsync(TimeSpan.FromMilliseconds(1));
        Assert.Equal(["arrived"], Diary.Effects);
    }

    [Fact]
    public async Task AdvanceAsync_DelayedJob_RunsAtItsDueTime()
    {
        await using var cluster = await StartAsync();
        await cluster.SendAsync(messages => messages.EnqueueAfter<IErrands>(TimeSpan.FromHours(1), errands => errands.Run("job")));

        await cluster.AdvanceAsync(TimeSpan.FromDays(3));

        Assert.Equal([3_600], Seconds);
        Assert.Equal(Clock.Start.AddDays(3), Clock.GetUtcNow());
    }

    [Fact]
    public async Task AdvanceAsync_MoreDueJobsThanTheSweepHasPlaces_RunsAll()
    {
        await using var cluster = await StartAsync();
        foreach (var batch in Enumerable.Range(0, 1_200).Chunk(100))
        {
            await cluster.SendAsync(messages => Array.ForEach(
                batch, _ => messages.EnqueueAfter<IErrands>(TimeSpan.FromHours(1), errands => errands.Run("job"))));
            await cluster.Settle();
        }

        await cluster.AdvanceAsync(TimeSpan.FromHours(1));

        Assert.Equal(1_200, Diary.Entries.Count);
    }

    [Fact]
    public async Task AdvanceAsync_MethodOutlastsItsDeadline_FailsTheCall()
    {
        await using var cluster = await StartAsync();
        var call = cluster.Get<IChores>("a", new() { Deadline = TimeSpan.FromSeconds(20) }).Sleep(TimeSpan.FromSeconds(25));

        await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        await Assert.ThrowsAsync<MeshException>(() => call);
    }

    [Fact]
    public async Task AdvanceAsync_StepOutlastsItsLease_RunsOnce()
    {
        await using var cluster = await StartAsync();
        await cluster.Get<IRoutine>("a").StartAsync(TimeSpan.FromMinutes(3));

        await cluster.AdvanceAsync(TimeSpan.FromDays(2));

        Assert.Equal([0, 86_400 + 180], Seconds);
    }

    [Fact]
    public async Task AdvanceAsync_NegativeTimeOrRealClock_IsRefused()
    {
        await using var cluster = await MeshTestCluster.StartAsync(1, TimeProvider.System, _ => { });

        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => cluster.AdvanceAsync(TimeSpan.FromTicks(-1)));
        var exception = await Assert.ThrowsAsync<InvalidOperationException>(() => cluster.AdvanceAsync(TimeSpan.FromHours(1)));
        Assert.Contains("FakeTimeProvider", exception.Message, StringComparison.Ordinal);
    }

    private async Task AssertRemindersAsync(string hocon)
    {
        await using var cluster = await StartAsync(hocon);
        await cluster.Get<IChores>("a").Repeat(TimeSpan.FromHours(1));

        await cluster.AdvanceAsync(TimeSpan.FromHours(3));

        Assert.Equal([3_600, 7_200, 10_800], Seconds);
    }
}
