using System.Text.Json;
using Mesh.Background;
using Mesh.Keys;
using Mesh.Tests.Support;
using Xunit.Abstractions;
using static Mesh.BackgroundAction;
using static Mesh.BackgroundState;

namespace Mesh.Workflows.Tests;

/// <summary>An operator runs reminders early, and deletes them.</summary>
public sealed class ReminderActionTests(ITestOutputHelper output) : BackgroundWorkTest(output)
{
    [Fact]
    public async Task RunNow_ScheduledRetryingAndRecurringReminders_RunsEachOnceWithoutTheClock()
    {
        await StartPostAsync(nodes: 2);
        var tomorrow = Clock.GetUtcNow() + Day;
        await Cluster.Get<IPost>("a").Remind("bad");
        await Cluster.Get<IPost>("a").RemindDaily("daily");
        await Task.WhenAll(Enumerable.Range(0, 40).Select(number => Cluster.Get<IPost>($"{number}").Remind("once").AsTask()));

        (string, string)[] all = [("service", "post"), ("state", "scheduled")];
        Mentions.All(await RunAsync("run-now", all), "would run 42 scheduled items", "--yes");
        Mentions.All(await RunAsync("run-now", [.. all, ("yes", "true")]), "Released 42 scheduled items");
        await Cluster.WaitUntilIdleAsync();

        Assert.Equal(["daily", .. Enumerable.Repeat("once", 40)], Office.Delivered.Order(StringComparer.Ordinal));
        Assert.Equal(tomorrow + Day, Assert.Single(await ListAsync("post", Scheduled)).DueAt);
        Mentions.All(
            await RunAsync("explain", ("service", "post"), ("key", "a")), "pbm background run-now post retrying --id reminder:bad:a");
        Office.IsBroken = false;
        Assert.Equal(1, (await Background.ChangeAsync(RunNow, Select("post", Retrying) with { Ids = ["reminder:bad:a"] })).Changed);
        await Cluster.WaitUntilIdleAsync();
        Assert.Equal((42, "1 0 0 0 0 0"), (Office.Delivered.Count, await CountAsync("post")));
    }

    [Fact]
    public async Task Delete_ByIdAndByFilter_RemovesOnlyThoseRemindersWithOneCommitForAKey()
    {
        await StartPostAsync();
        await Cluster.Get<IPost>("c").Remind("a:b");
        await Cluster.Get<IPost>("b:c").Remind("a");
        await Cluster.Get<IPost>("x").Remind("first");
        await Cluster.Get<IPost>("x").RemindDaily("second");
        var id = (await ListAsync("post", Scheduled)).Single(item => item.Key == "c").Id;
        var version = Cluster.Database.Tables.Read(new("post", "x"))!.Stored.Version;

        Assert.Equal(1, (await Background.ChangeAsync(Delete, Select("post", Scheduled) with { Ids = [id] })).Changed);
        Assert.Equal(2, (await Background.ChangeAsync(Delete, Select("post", Scheduled) with { KeyPrefix = "x" })).Changed);

        Assert.Equal(version + 1, Cluster.Database.Tables.Read(new("post", "x"))!.Stored.Version);
        Clock.Advance(2 * Day);
        await Cluster.WaitUntilIdleAsync();
        Assert.Equal(["a"], Office.Begun);
    }

    [Fact]
    public async Task RunNow_DuringAPause_QueuesTheReminderWhichCanThenBeDeleted()
    {
        await StartPostAsync();
        await Cluster.Get<IPost>("a").Remind("once");
        await Cluster.PauseAsync(PauseTarget.Service("post"));

        await Background.ChangeAsync(RunNow, Select("post", Scheduled));
        await Cluster.WaitUntilIdleAsync();

        Assert.Equal(Clock.GetUtcNow(), Assert.Single(await ListAsync("post", Queued)).Since);
        Assert.Equal(1, (await Background.ChangeAsync(Delete, Select("post", Queued))).Changed);
        await Cluster.ResumeAsync(PauseTarget.Service("post"));
        await Cluster.WaitUntilIdleAsync();
        Assert.Empty(Office.Begun);
    }

    [Fact]
    public async Task Change_FromAnHttpCallerOrForAReplacedReminder_ChangesNothing()
    {
        await StartPostAsync();
        await Cluster.Get<IPost>("a").Remind("once");
        var found = Assert.Single(await ListAsync("post", Scheduled));
        var payload = new ReminderChange(Deletes: true, new() { ["once"] = found.Run! }).ToPayload();

        var external = await Cluster.Client.SendAsync("post", "a", payload, new() { IsExternal = true }, default);
        var invalid = await Cluster.Client.SendAsync("post", "a", KeyCalls.ChangeReminders);
        Assert.Equal((Reason.UnknownMethod, Reason.UnknownMethod), (external.Reason, invalid.Reason));
        Assert.Single(await ListAsync("post", Scheduled));

        await Cluster.Get<IPost>("a").Remind("once");
        Assert.Equal("0"u8.ToArray(), (await Cluster.Client.SendAsync("post", "a", payload)).Payload.ToArray());
        Assert.Single(await ListAsync("post", Scheduled));
    }

    [Theory]
    [InlineData("$wake", 0)]
    [InlineData("deliver", 1)]
    public void Apply_ToAReminder_ChangesItUnlessItIsMeshsOwn(string method, int expected)
    {
        var reminder = new StoredReminder(Clock.GetUtcNow() + Day, method, JsonElement.Parse("{}"));
        var change = new ReminderChange(Deletes: true, new() { ["wake"] = BackgroundCallIds.GetCallName("wake", reminder) });

        Assert.Equal(expected, change.Apply(ReminderSet.Empty.Set("wake", reminder), Clock.GetUtcNow()).Count);
    }

    private Task StartPostAsync(int nodes = 1) => StartClusterAsync(_ => Task.FromResult(""), nodes);
}
