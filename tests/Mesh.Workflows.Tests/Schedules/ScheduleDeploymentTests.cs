using Mesh.Background;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests.Cron;

public sealed class ScheduleDeploymentTests(ITestOutputHelper output) : ScheduleTest(output)
{
    private static readonly DurableKey SweepKey = new(ScheduledRuns.Service, "sweep");

    private string? _directory;

    private StoreConnection Connection => Cluster.Nodes[0].Services.GetRequiredService<StoreConnection>();

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        if (_directory is not null)
        {
            Directory.Delete(_directory, recursive: true);
        }
    }

    [Fact]
    public async Task ChangedSchedule_DuringARollingUpgrade_AppliesWhenTheLastOldNodeHasLeft()
    {
        await StartAsync(Sweep(Hourly, "old"));

        await StartNodeAsync(Sweep("15 * * * *", "new"));
        await AdvanceAsync(1);
        await StartNodeAsync(Sweep("15 * * * *", "new"));
        Assert.Equal(Hourly, (await GetScheduleAsync()).Expression);

        await Cluster.StopNode("node1");
        await WaitForChangeAsync();
        Assert.Equal(["old 01T01:00"], Runs); // the change has started no run, although 01:15 has passed

        await StartNodeAsync(Sweep(Hourly, "old")); // a rollback follows the same rule
        await AdvanceAsync(1);

        Assert.Equal(["old 01T01:00", "new 01T02:15"], Runs);
    }

    [Fact]
    public async Task ChangedSchedule_WhileAnotherClusterRunsTheSchedules_AppliesWhenThatClusterHasGone()
    {
        await StartAsync(Sweep(Hourly, "old"));
        var node = await StartNodeAsync(Sweep("15 * * * *", "new"));
        var sharing = node.Services.GetRequiredService<StoreConnection>().Sharing; // the store in memory has no table of nodes to change it
        sharing.Update(new() { StandbyServices = [ScheduledRuns.Service] });

        await Cluster.StopNode("node1");
        await Cluster.Settle();
        await Cluster.TriggerAsync("sweep"); // it declares the node's definition first
        await Cluster.WaitUntilIdleAsync();
        Assert.Equal(["old 01T00:30"], Runs);

        sharing.Update(SharingStatus.Alone);
        await WaitForChangeAsync();
    }

    [Theory]
    [InlineData("0 */1 * * *", 1, 1)] // it also has the waiting occurrence of 01:00
    [InlineData("15 * * * *", 0, 2)]
    public async Task ChangedExpression_WhileOccurrencesAreDue_RunsOrCountsThem(string expression, int runs, int skips)
    {
        await StartAsync(Sweep(Hourly));

        await RestartAsync(Sweep(expression), hours: 2);
        await Eventually.Async( // the reminder may have run before the declaration, and then waits for its next check
            async () =>
            {
                await Cluster.Pass(TimeSpan.FromSeconds(1));
                return (await GetScheduleAsync()).SkipCount > 0;
            },
            () => "nothing is counted",
            Timeout);
        await Cluster.WaitUntilIdleAsync();

        Assert.Equal((runs, skips), (Runs.Length, (await GetScheduleAsync()).SkipCount));
        await WaitForLogAsync("Occurrences missed");
    }

    [Fact]
    public async Task Reminder_AfterThreeKillsOfItsOwner_IsNoSuspect()
    {
        await StartAsync(Sweep(Hourly));
        var (claim, stored) = await Connection.Store.ClaimAsync(SweepKey, CancellationToken.None);
        var column = ReminderColumn.Parse(stored.Reminders);
        var killed = column.Reminders.Set("next", column.Reminders.All["next"] with { UnknownEnds = 3 });
        var commit = new KeyCommit
        {
            Before = new(SweepKey, claim, stored.Version),
            Shape = stored.Shape,
            State = stored.State,
            Reminders = column.With(killed, column.Metadata).ToJson(),
            Wake = stored.Wake,
        };
        Assert.Equal(CommitOutcome.Committed, (await Connection.Store.CommitAsync(commit, CancellationToken.None)).Outcome);

        await RestartAsync(Sweep(Hourly), hours: 1);

        Assert.Equal(["hall 01T01:00"], Runs);
    }

    [Fact]
    public async Task WeeklyJob_WithRestartsThatChangeItsArgument_RunsOnce()
    {
        await StartAsync(Sweep("0 0 * * MON", "v0"));

        for (var version = 1; version <= 3; version++)
        {
            await RestartAsync(Sweep("0 0 * * MON", $"v{version}"), hours: 50);
        }

        Assert.Equal(["v3 07T00:00"], Runs);
    }

    [Fact]
    public async Task Schedule_ThatOnlyOneNodeHas_RunsOnWhicheverNodeOwnsItsKey()
    {
        string[] names = ["a", "b", "c", "d", "e", "f", "g", "h"];
        await StartAsync(Sweep("0 0 1 1 *"));
        await StartNodeAsync(mesh =>
        {
            AddChores(mesh);
            Array.ForEach(names, name => mesh.AddSchedule<IChores>(name, Hourly, "UTC", chores => chores.Sweep(name)));
        });

        await AdvanceAsync(1);

        Assert.Contains(names, name => Cluster.OwnerOf(ScheduledRuns.Service, name).Name == "node1");
        Assert.Equal(names.Select(name => $"{name} 01T01:00"), Runs.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task RemovedSchedule_BesideAnother_StartsNothingAndDeletesItselfAfterADay()
    {
        await StartAsync(Sweep(Hourly));

        await RestartAsync(mesh => AddChores(mesh).AddSchedule<IChores>("yearly", "0 0 1 1 *", "UTC", chores => chores.Sweep("attic")));
        await AdvanceAsync(1, times: 2);
        Assert.True(await IsStoredAsync());
        await WaitForLogAsync("Occurrence waiting: the schedule 'sweep'");
        Assert.Equal("yearly", (await GetScheduleAsync()).Name);
        await AdvanceAsync(24);

        Assert.False(await IsStoredAsync());
        Assert.Empty(Runs);
    }

    [Fact]
    public async Task LastSchedule_AfterItsRemoval_LeavesNoAlarmAndNoReminder()
    {
        _directory = Directory.CreateTempSubdirectory("mesh-schedules-").FullName; // the store in memory cannot list its keys
        await StartAsync(Sweep(Hourly), hocon: $"mesh.state {{ directory = \"{_directory.Replace(Path.DirectorySeparatorChar, '/')}\", always-open = on }}");
        await Cluster.PauseAsync(PauseTarget.Schedule("sweep"));
        await RestartAsync(mesh => AddChores(mesh), hours: 48); // the day counts from the first check, and not from the due time
        var node = Cluster.Nodes[0];
        var check = new AbandonedData(Connection, node.Services.GetRequiredService<SubscriberDirectory>(), node.Runtime.Node, () => node.Runtime.View);

        await check.CheckAsync();
        await check.CheckAsync();
        Assert.True(await IsStoredAsync()); // its nodes may only be down
        await WaitForLogAsync("Occurrence waiting: the schedule 'sweep'");
        Assert.Empty(await node.Services.GetRequiredService<Administration.WorkCountCache>().Services.CountAsync(default));
        Assert.Empty(Alarms);

        await AdvanceAsync(24);
        await Eventually.Async( // the node's own check can claim the key at the same time
            async () =>
            {
                await check.CheckAsync();
                return !await IsStoredAsync();
            },
            () => "the key is stored",
            Timeout);

        Assert.Empty(await Cluster.Background.ListSchedulesAsync());
        Assert.DoesNotContain(node.Runtime.View.Self!.Roles, role => role.Contains("schedule", StringComparison.Ordinal));
        Assert.Empty(Alarms);
    }

    private async Task WaitForChangeAsync()
    {
        await Eventually.Async(
            async () =>
            {
                await Cluster.Pass(TimeSpan.FromSeconds(1));
                return (await GetScheduleAsync()).Expression != Hourly;
            },
            () => "the old definition is in force",
            Timeout);
        await Cluster.WaitUntilIdleAsync();
    }

    private async Task<bool> IsStoredAsync() =>
        await Connection.Store.ReadAsync(SweepKey, CancellationToken.None) is { State: not null } or { Wake: not null };
}
