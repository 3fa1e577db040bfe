using Mesh.Configuration;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

public sealed class BackgroundWorkTests(ITestOutputHelper output) : ClusterTest(output)
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Theory]
    [InlineData("mesh.services.jobs.background-timeout = 30m", true)]
    [InlineData("mesh.services.jobs.background-timeout = 30m", false)]
    [InlineData("mesh.requests { default-deadline = 30m, max-deadline = 30m }", true)]
    public async Task Run_TwoMinutesWithinTheTimeout_FinishesInOneAttempt(string hocon, bool isReminder)
    {
        Work.Run = (_, cancellationToken) => Task.Delay(TimeSpan.FromMinutes(2), Clock, cancellationToken);
        await using var cluster = await StartJobsAsync(_ => { }, hocon);
        var jobs = cluster.Get<IJobs>("weekly");
        await (isReminder ? jobs.Schedule("report", TimeSpan.Zero) : cluster.Get<IJobs>("sender").Send("weekly", ["report"]));
        await WaitUntilAsync(() => !Work.Started.IsEmpty);

        for (var step = 0; step < 4; step++)
        {
            Clock.Advance(TimeSpan.FromSeconds(30));
        }

        await WaitUntilAsync(async () => !(await jobs.GetFinished()).IsEmpty);
        Assert.Equal(["report"], Work.Started);
    }

    [Fact]
    public async Task Run_ExceedsTheTimeout_LogsTheKeyAndTheSetting()
    {
        Work.Run = (_, cancellationToken) => Task.Delay(Timeout.Infinite, cancellationToken);
        await using var cluster = await StartJobsAsync(jobs => jobs.BackgroundTimeout = TimeSpan.FromSeconds(3));

        await cluster.Get<IJobs>("weekly").Schedule("report", TimeSpan.Zero);

        await AdvanceUntilAsync(Second, () => IsLogged("'weekly'", "'report'", "after 3 s", "mesh.services.jobs.background-timeout"));
    }

    [Fact]
    public async Task Run_MoreSlowRemindersThanTheQueueHolds_LeavesRoomForCallers()
    {
        var release = new TaskCompletionSource();
        Work.Run = (_, _) => release.Task;
        await using var cluster = await StartJobsAsync(jobs => jobs.QueueLimit = 40, "mesh.services.jobs.background-timeout = 1h");
        string[] keys = [.. Enumerable.Range(0, 60).Select(number => $"customer{number}")];
        foreach (var key in keys)
        {
            await cluster.Get<IJobs>(key).Schedule(key, TimeSpan.FromHours(1));
        }

        Clock.Advance(TimeSpan.FromHours(1));
        await AdvanceUntilAsync(Second, () => Work.Started.Count >= 10 && IsLogged("Background limit reached", "'jobs'", "is 10"));
        Clock.Advance(5 * Second); // ends the notifications that wait for the running keys

        await WaitUntilAsync(async () => (await cluster.Client.SendAsync("jobs", "visitor", GetFinishedCall)).IsReplied);
        Assert.Equal(10, Work.Started.Count);
        release.SetResult();
        await AdvanceUntilAsync(Second, () => Work.Started.Count == keys.Length);
        Assert.Equal(keys.Order(), Work.Started.Order());
    }

    [Fact]
    public async Task Reminder_FailsTenTimes_RaisesAnAlarmUntilItIsCancelled()
    {
        Work.Run = (_, _) => throw new InvalidOperationException("no card");
        await using var cluster = await StartJobsAsync(_ => { });
        var node = cluster.Nodes[0].State;
        await cluster.Get<IJobs>("customer-4711").Schedule("renewal", TimeSpan.Zero);

        await AdvanceUntilAsync(30 * Second, () => !node.Alarms.IsEmpty);

        var alarm = Assert.Single(node.Alarms);
        Assert.Equal(("reminders-failing", "jobs"), (alarm.Kind, alarm.Subject));
        Assert.Contains("'renewal' of key 'customer-4711'", alarm.Text, StringComparison.Ordinal);
        Assert.True(IsLogged("failed for key 'customer-4711'", "no card"));
        await cluster.Get<IJobs>("customer-4711").Cancel("renewal");
        await WaitUntilAsync(() => node.Alarms.IsEmpty);
    }

    [Theory]
    [InlineData(MessageOrder.Strict, "placed paid cancelled")]
    [InlineData(MessageOrder.Relaxed, "paid cancelled placed")]
    public async Task Message_FailsOnce_IsOvertakenOnlyUnderRelaxedOrder(MessageOrder order, string expected)
    {
        var attempts = 0;
        Work.Run = (_, _) => Interlocked.Increment(ref attempts) == 1 ? Task.FromException(new TimeoutException()) : Task.CompletedTask;
        await using var cluster = await StartJobsAsync(jobs => jobs.MessageOrder = order);

        await cluster.Get<IJobs>("order").Send("view", ["placed", "paid", "cancelled"]);
        await cluster.WaitUntilIdleAsync(); // the retry must not become due before the later messages have had their turn

        await AdvanceUntilAsync(Second, () => Work.Started.Count == 4);
        await WaitUntilAsync(async () => (await cluster.Get<IJobs>("view").GetFinished()).Count == 3);
        Assert.Equal(expected, string.Join(' ', await cluster.Get<IJobs>("view").GetFinished()));
    }

    private static byte[] GetFinishedCall => [1, 11, .. "getFinished"u8];
}
