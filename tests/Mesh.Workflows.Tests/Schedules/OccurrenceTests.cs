using System.Diagnostics.Metrics;
using Mesh.Contracts;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests.Cron;

public sealed class OccurrenceTests(ITestOutputHelper output) : ScheduleTest(output)
{
    [Fact]
    public async Task Job_OnThreeNodes_RunsOnceForEachOccurrenceInItsContext()
    {
        await StartAsync(
            mesh => AddChores(mesh)
                .AddSchedule<IChores>("sweep", Hourly, "utc", chores => chores.Sweep("hall"), options => options.WithContext(new Branch("oslo"))),
            nodes: 3);

        await AdvanceAsync(1, times: 2);

        Assert.Equal(["oslo/hall 01T01:00", "oslo/hall 01T02:00"], Runs);
        var schedule = await GetScheduleAsync();
        Assert.Equal(
            ("sweep/2030-01-01T02:00:00Z", false, 0, Clock.GetUtcNow().AddMinutes(30)),
            (schedule.LastRunKey, schedule.IsRunning, schedule.SkipCount, schedule.NextDueTime));
        Assert.DoesNotContain((await Cluster.Background.GetOverviewAsync()).Summaries, summary => summary.Name == ScheduledRuns.Service);
    }

    [Fact]
    public async Task DueTime_InAMessageThatTheJobSends_IsNull()
    {
        await StartAsync(mesh => AddChores(mesh).AddSchedule<IChores>("forward", Hourly, "UTC", chores => chores.Forward()));

        await AdvanceAsync(1);

        Assert.Equal(["forwarded "], Runs);
    }

    [Theory]
    [InlineData("2030-03-29T12:00:00Z", "30T01:30", "31T01:00", "01T00:30")] // 02:30 does not exist on March 31
    [InlineData("2030-10-25T12:00:00Z", "26T00:30", "27T00:30", "28T01:30")] // 02:30 occurs twice on October 27
    public async Task DailyJob_WhenDaylightSavingTimeChanges_RunsOnceEachDay(string start, string first, string second, string third)
    {
        SetStart(start);
        await StartAsync(Sweep("30 2 * * *", zone: "Europe/Berlin"));

        await AdvanceAsync(13.75);
        await AdvanceAsync(23); // 00:45 UTC, which in October is between the two passes of 02:30
        await AdvanceAsync(1);
        await AdvanceAsync(24);

        Assert.Equal([$"hall {first}", $"hall {second}", $"hall {third}"], Runs);
        Assert.Equal(0, (await GetScheduleAsync()).SkipCount);
    }

    [Fact]
    public async Task HourlyWorkflow_InTheRepeatedHour_HasAKeyForEachPass()
    {
        SetStart("2030-10-26T23:30:00Z");
        await StartAsync(mesh => mesh.AddWorkflow<IAudit, AuditWorkflow>()
            .AddSchedule<IAudit>("audit", Hourly, "Europe/Berlin", audit => audit.StartAsync("books"), options => options.AllowOverlap = true));

        await AdvanceAsync(1, times: 3);

        Assert.Equal(["books 27T00:00", "books 27T01:00", "books 27T02:00"], Runs);
    }

    [Fact]
    public async Task Job_WhileItsMessageIsRetried_SkipsUntilTheMessageIsParked()
    {
        await StartAsync(Sweep(Hourly), hocon: "mesh.services.chores { message-attempts = 2 }");
        IsBroken = true;
        await AdvanceAsync(0.5);
        await Cluster.PauseAsync(PauseTarget.Service("chores")); // holds the retry

        await AdvanceAsync(1);
        Assert.Equal((true, 1), ((await GetScheduleAsync()).IsRunning, (await GetScheduleAsync()).SkipCount));

        await Cluster.ResumeAsync(PauseTarget.Service("chores"));
        await Cluster.WaitUntilIdleAsync();
        IsBroken = false;
        await AdvanceAsync(1);

        Assert.Equal(["hall 01T01:00", "hall 01T01:00", "hall 01T03:00"], Runs);
    }

    [Fact]
    public async Task Workflow_ThatDoesNotEnd_IsReportedUntilItEnds()
    {
        await StartAsync(Audit());

        await AdvanceAsync(1, times: 2);
        await Eventually.Async(() => Alarms is ["schedule-skipping"], () => "the first skip has raised no alarm", Timeout);
        await AdvanceAsync(1);

        Assert.Equal(["books 01T01:00"], Runs);
        Assert.Equal(2, (await GetScheduleAsync()).SkipCount);
        await WaitForLogAsync("Occurrence skipped: the schedule 'audit'");
        await Eventually.Async(
            () => ReadOccurrences() is ["missed 0", "overlap 2", "paused 0", "started 1"], () => string.Join(", ", ReadOccurrences()), Timeout);

        await Cluster.Get<IAudit>("audit/2030-01-01T01:00:00Z").Approve(new("anna"));
        await Cluster.WaitUntilIdleAsync();
        await AdvanceAsync(1);

        Assert.Equal(["books 01T01:00", "books 01T04:00"], Runs);
        await Eventually.Async(() => Alarms is [], () => string.Join(' ', Alarms), Timeout);
    }

    [Fact]
    public async Task Workflow_ThatTheSchedulesNodeDoesNotOffer_IsSkippedWhileQueuedAndWhileRunning()
    {
        await StartAsync(mesh => mesh.AddSchedule<IAudit>("audit", Hourly, "UTC", audit => audit.StartAsync("books")));

        await AdvanceAsync(1, times: 2); // no node takes the start
        await StartNodeAsync(mesh => mesh.AddWorkflow<IAudit, AuditWorkflow>());
        await Cluster.WaitUntilIdleAsync();
        await AdvanceAsync(1);
        await Cluster.Get<IAudit>("audit/2030-01-01T01:00:00Z").Approve(new("anna"));
        await Cluster.WaitUntilIdleAsync();
        await AdvanceAsync(1);

        Assert.Equal(["books 01T01:00", "books 01T04:00"], Runs);
        Assert.Equal(2, (await GetScheduleAsync()).SkipCount);
    }

    [Fact]
    public async Task Job_AfterAnOutage_RunsOnceAndCountsTheRest()
    {
        await StartAsync(Sweep(Hourly));

        await RestartAsync(Sweep(Hourly), hours: 300);

        Assert.Equal(["hall 01T01:00"], Runs);
        Assert.Equal(299, (await GetScheduleAsync()).SkipCount);
        await WaitForLogAsync("Occurrences missed");
    }

    [Fact]
    public async Task Job_AfterItsSchedulesOwnerIsKilled_Continues()
    {
        await StartAsync(Sweep(Hourly), nodes: 2);
        await AdvanceAsync(1);

        await Cluster.KillOwnerOf(ScheduledRuns.Service, "sweep");
        await AdvanceAsync(1, times: 2);

        Assert.Equal(["hall 01T01:00", "hall 01T02:00", "hall 01T03:00"], Runs);
    }

    [Fact]
    public async Task Resume_AfterSkippedOccurrences_RunsOnlyLaterOnes()
    {
        await StartAsync(Sweep(Hourly));
        await Cluster.PauseAsync(PauseTarget.Schedule("sweep"));
        await AdvanceAsync(1, times: 2);
        Assert.Equal("the test", (await GetScheduleAsync()).Pause?.By);

        await Cluster.ResumeAsync(PauseTarget.Schedule("sweep"));
        await Cluster.WaitUntilIdleAsync();
        await AdvanceAsync(1);

        Assert.Equal(["hall 01T03:00"], Runs);
        Assert.Equal(2, (await GetScheduleAsync()).SkipCount);
    }

    [Fact]
    public async Task Pause_ThatEndsDuringAnOutage_SkipsOnlyItsOwnOccurrences()
    {
        await StartAsync(Sweep(Hourly));
        await Cluster.PauseAsync(PauseTarget.Schedule("sweep"), TimeSpan.FromHours(1));

        await RestartAsync(Sweep(Hourly), hours: 2);

        Assert.Equal(["hall 01T02:00"], Runs);
        Assert.Equal(1, (await GetScheduleAsync()).SkipCount);
    }

    [Fact]
    public async Task IncomingFilter_OfTheApplication_SeesOnlyTheRunsWithTheirContext()
    {
        await StartAsync(mesh => AddChores(mesh)
            .AddFilter<BranchFilter>()
            .AddSchedule<IChores>("oslo", Hourly, "UTC", chores => chores.Sweep("hall"), options => options.WithContext(new Branch("oslo")))
            .AddSchedule<IChores>("nowhere", Hourly, "UTC", chores => chores.Sweep("attic")));

        await AdvanceAsync(1);

        Assert.Equal(["oslo/hall 01T01:00"], Runs);
        Assert.Equal("nowhere/2030-01-01T01:00:00Z", Assert.Single(await Cluster.GetFailedWorkAsync()).Key);
    }

    [Fact]
    public async Task Reset_WithRunningSchedules_DeclaresThemAgain()
    {
        await StartAsync(Sweep(Hourly));
        await AdvanceAsync(1);

        await Cluster.ResetAsync();
        Assert.Null((await GetScheduleAsync()).LastRunKey);
        await AdvanceAsync(1);

        Assert.Equal(["hall 01T01:00", "hall 01T02:00"], Runs);
    }

    private string[] ReadOccurrences()
    {
        var (meters, found) = (Cluster.Nodes[0].Services.GetRequiredService<IMeterFactory>(), new List<string>());
        using var listener = new MeterListener
        {
            InstrumentPublished = (instrument, own) =>
            {
                if (instrument.Meter.Scope == meters && instrument.Name == "mesh.schedule.occurrences")
                {
                    own.EnableMeasurementEvents(instrument);
                }
            },
        };
        listener.SetMeasurementEventCallback<long>((_, value, labels, _) => found.Add($"{labels[1].Value} {value}"));
        listener.Start();
        listener.RecordObservableInstruments();
        return [.. found.Order(StringComparer.Ordinal)];
    }

    public sealed class BranchFilter(IMeshContext<Branch> branch) : IMeshFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) =>
            branch.TryGetValue(out _) ? next(call) : throw MeshException.Forbidden("The call has no branch.");
    }
}
