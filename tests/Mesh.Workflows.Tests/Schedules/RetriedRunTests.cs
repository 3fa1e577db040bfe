using System.Collections.Concurrent;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests.Cron;

[MeshService("report")]
public interface IReport
{
    Task Build();
}

/// <summary>An operator retries the parked runs of an hourly schedule without <c>AllowOverlap</c>.</summary>
public sealed class RetriedRunTests(ITestOutputHelper output) : ScheduleTest(output)
{
    private readonly Gates _gates = new();

    public override Task DisposeAsync()
    {
        _gates.OpenAll.TrySetResult();
        return base.DisposeAsync();
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(false, 3)]
    [InlineData(true, 1)]
    [InlineData(true, 3)]
    public async Task Retry_ThreeParkedRunsWhileAFourthIsRunning_RunsOneAtATime(bool isStateful, int nodes)
    {
        await StartAsync(mesh => AddReport(mesh, isStateful).AddSchedule<IReport>("build", Hourly, "UTC", report => report.Build()), nodes);
        IsBroken = true;
        await AdvanceAsync(0.5);
        await AdvanceAsync(1, times: 2);
        IsBroken = false;
        Clock.Advance(TimeSpan.FromHours(1));
        await Eventually.Async(() => !_gates.Entered.IsEmpty, () => "the fourth run has not begun", Timeout);

        await Cluster.Background.ChangeAsync(BackgroundAction.Retry, new() { Name = "report", State = BackgroundState.Failed });

        for (var begun = 1; begun <= 4; begun++)
        {
            await Eventually.Async(
                async () =>
                {
                    var waiting = await Cluster.Background.ListAsync(new() { Name = "report", State = BackgroundState.Scheduled });
                    if (_gates.Entered.Count >= begun && waiting.Items.Count + _gates.Entered.Count == 4)
                    {
                        return true;
                    }

                    Clock.Advance(TimeSpan.FromMilliseconds(100));
                    return false;
                },
                () => $"run {begun} has not begun, or the other runs do not wait",
                Timeout);
            Assert.Equal(begun, _gates.Entered.Count);
            _gates.Entered.Last().SetResult();
        }

        await Cluster.WaitUntilIdleAsync();
        Assert.Equal(["build 01T01:00", "build 01T02:00", "build 01T03:00", "build 01T04:00"], Runs.Order());
        foreach (var hour in Enumerable.Range(1, 4))
        {
            Assert.Equal(MeshJobState.Succeeded, (await Cluster.Background.FindJobAsync("report", $"build/2030-01-01T0{hour}:00:00Z"))?.State);
        }
    }

    [Fact]
    public async Task Successor_OfARetriedRunWhileALaterRunIsRunning_WaitsForThatRun()
    {
        await StartAsync(mesh => Configure(mesh).AddService<IReport, RepeatedReport>()
            .AddSchedule<IReport>("build", Hourly, "UTC", report => report.Build()));
        IsBroken = true;
        await AdvanceAsync(0.5);
        await AdvanceAsync(1);
        IsBroken = false;
        await Cluster.Background.ChangeAsync(BackgroundAction.Retry, new() { Name = "report", State = BackgroundState.Failed });
        await Cluster.WaitUntilIdleAsync();
        Clock.Advance(TimeSpan.FromHours(1));
        await Eventually.Async(() => !_gates.Entered.IsEmpty, () => "the third run has not begun", Timeout);

        Clock.Advance(RepeatedReport.Delay - TimeSpan.FromHours(1));
        await Cluster.Settle();
        Assert.Single(_gates.Entered);

        _gates.OpenAll.SetResult();
        await Cluster.WaitUntilIdleAsync();
        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(2));
        Assert.Equal(2, _gates.Entered.Count);
    }

    protected override void AddServices(IServiceCollection services) => services.AddSingleton(_gates);

    private static MeshBuilder Configure(MeshBuilder mesh) =>
        mesh.Set("mesh.services.report.message-attempts", "1").Set("mesh.services.report.background-timeout", "30m");

    private static MeshBuilder AddReport(MeshBuilder mesh, bool isStateful) =>
        isStateful ? Configure(mesh).AddService<IReport, StatefulReport>() : Configure(mesh).AddService<IReport, Report>();

    public sealed class Gates
    {
        /// <summary>Each attempt that does not fail adds a gate, and lasts until the test opens it.</summary>
        public ConcurrentQueue<TaskCompletionSource> Entered { get; } = new();

        public TaskCompletionSource OpenAll { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    public sealed record Builds
    {
        public int Count { get; init; }
    }

    public sealed class Report(Journal journal, Gates gates, IMeshOperation operation) : IReport
    {
        public Task Build()
        {
            if (journal.IsBroken)
            {
                throw new IOException("The printer is broken.");
            }

            journal.Add("build", operation.DueTime);
            var gate = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            gates.Entered.Enqueue(gate);
            return Task.WhenAny(gate.Task, gates.OpenAll.Task);
        }
    }

    /// <summary>The retried run of 01:00 only enqueues its own ID, and the run of 02:00 does nothing.</summary>
    public sealed class RepeatedReport(IMesh mesh, MeshKey key, Journal journal, Gates gates, IMeshOperation operation) : IReport
    {
        public static readonly TimeSpan Delay = TimeSpan.FromSeconds(3605);

        public async Task Build()
        {
            if (operation.DueTime?.Hour == 1 && !journal.IsBroken && journal.Runs.IsEmpty)
            {
                journal.Add("enqueue", operation.DueTime);
                await mesh.SendAsync(messages => messages.Job<IReport>(key.Value).EnqueueAfter(Delay, report => report.Build()));
            }
            else if (operation.DueTime?.Hour != 2)
            {
                await new Report(journal, gates, operation).Build();
            }
        }
    }

    public sealed class StatefulReport(IState<Builds> state, Journal journal, Gates gates, IMeshOperation operation) : IReport
    {
        public Task Build()
        {
            state.Value = new() { Count = state.Value.Count + 1 };
            return new Report(journal, gates, operation).Build();
        }
    }
}
