using System.Diagnostics.Metrics;
using System.Text.Json;
using Mesh.Tests.Support;
using Microsoft.AspNetCore.Authorization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Workflows.Tests;

public sealed class RegistrationTests
{
    private readonly FakeTimeProvider _clock = new(new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero));

    [MeshService("report")]
    internal interface IReport : IWorkflow<ReportRequest>
    {
        ValueTask Sign(Signature signature);
    }

    [MeshService("schedule")]
    internal interface ISchedule
    {
        ValueTask Begin();

        ValueTask Fire();
    }

    [MeshService("invalid")]
    internal interface IInvalid : IWorkflow<string, int>, IWorkflowControl<int>
    {
        [ReadOnly]
        ValueTask<int> Progress();

        [StartsInstance]
        ValueTask Begin(int input, Approval approval);

        ValueTask Approve();

        ValueTask Count(int count);

        ValueTask Pay(Payment payment);

        ValueTask Refund(Payment payment);

        [AllowHttpControl]
        ValueTask Sign(Signature signature);
    }

    [Fact]
    public async Task CronReminder_StartsAnInternalWorkflowWithoutAResult_UnderTheApplicationsJsonOptions()
    {
        await using var cluster = await MeshTestCluster.StartAsync(1, _clock, mesh => mesh
            .ConfigureJson(json => json.PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseUpper)
            .AddService<ISchedule, Schedule>()
            .AddWorkflow<IReport, ReportWorkflow>(options => options.KeepFor = TimeSpan.FromDays(30)));
        await cluster.Get<ISchedule>("daily").Begin();

        _clock.Advance(TimeSpan.FromHours(19));
        var report = cluster.Get<IReport>("2030-01-01");
        await Eventually.Async(async () => (await report.GetStatusAsync()).Phase == WorkflowPhase.Running, () => "it has not started", TimeSpan.FromMinutes(1));
        await report.Sign(new("anna"));

        Assert.Equal(new NoResult(), await report.GetResultAsync());
        var (key, info) = Assert.Single(await cluster.Query<IReport, WorkflowInfo>().Where(one => one.Phase == WorkflowPhase.Completed).ToListAsync());
        Assert.Equal(("2030-01-01", _clock.GetUtcNow()), (key, info.StartedAt));
        Assert.Equal("""{"DAY_OF_YEAR":1}""", (await report.GetHistoryAsync())[0].Value?.GetRawText());
        await cluster.WaitUntilIdleAsync(); // the end is counted after its commit
        Assert.Equal(
            ["mesh.workflows.ended completed", "mesh.workflows.started ", "mesh.workflows.step.attempts succeeded"],
            Measure(cluster.Nodes[0]).Where(name => !name.Contains("replays", StringComparison.Ordinal)).Order());
    }

    [Fact]
    public async Task Authorize_OnTheWorkflowsClass_IsEnforcedForCallersAndNotForItsSteps()
    {
        await using var cluster = await MeshTestCluster.StartAsync(1, _clock, mesh => mesh.AddWorkflow<IReport, GuardedWorkflow>());
        var user = cluster.WithContext(MeshUser.From(new(new System.Security.Claims.ClaimsIdentity([new(System.Security.Claims.ClaimTypes.Role, "clerk")], "test"))));

        var refusal = await Assert.ThrowsAsync<MeshException>(async () => await cluster.Get<IReport>("a").StartAsync(new(1)));
        await user.Get<IReport>("a").StartAsync(new(1));

        Assert.Equal("unauthenticated", refusal.Code);
        Assert.Equal(WorkflowPhase.Completed, (await cluster.RunToEnd(user.Get<IReport>("a"))).Phase);
    }

    [Fact]
    public async Task InvalidWorkflow_FailsAtStartupWithEveryError()
    {
        var errors = await FailAsync(mesh => mesh.AddWorkflow<IInvalid, InvalidWorkflow>().AddWorkflow<IStock, ReportWorkflow>());

        Assert.All(
            [
                "must implement IWorkflowDefinition<", "takes IState<Stock>, which a workflow cannot use", "IInvalid.Progress: each method", "IInvalid.Approve: a signal must take",
                "IInvalid.Count: a signal must take", "Pay also takes Payment", "IStock is not the contract of a workflow",
                "IInvalid.Begin: a method with [StartsInstance]", "IInvalid extends IWorkflowControl with another type",
                "IInvalid.Sign: [AllowHttpControl] has no effect",
            ],
            part => Assert.Contains(part, errors, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("", "FirstBuild takes Scripts, which is not registered")]
    [InlineData("mesh.workflows.keep-for = 1s", "mesh.workflows.keep-for is")]
    [InlineData("mesh.workflows.retired = [notify]", "workflow:name")]
    [InlineData("mesh.workflows.step = 5", "Perhaps you meant mesh.workflows.steps")]
    [InlineData("mesh.services.job.state = memory", "job")]
    public async Task InvalidSetup_FailsAtStartup(string hocon, string error) =>
        Assert.Contains(error, await FailAsync(mesh => mesh.AddWorkflow<IJob, FirstBuild>(), hocon), StringComparison.Ordinal);

    private static List<string> Measure(MeshTestNode node)
    {
        var (names, factory) = (new List<string>(), node.Services.GetRequiredService<IMeterFactory>());
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter.Scope == factory && instrument.Name.StartsWith("mesh.workflows.", StringComparison.Ordinal))
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) =>
        {
            if (value > 0 && !instrument.Name.EndsWith("active", StringComparison.Ordinal))
            {
                names.Add($"{instrument.Name} {(tags.Length > 1 ? tags[1].Value : "")}");
            }
        });
        listener.Start();
        listener.RecordObservableInstruments();
        return names;
    }

    private async Task<string> FailAsync(Action<MeshBuilder> configure, string hocon = "") =>
        (await Assert.ThrowsAsync<MeshConfigurationException>(() => MeshTestCluster.StartAsync(1, _clock, configure, new() { Hocon = hocon }))).Message;

    internal sealed record ReportRequest(int DayOfYear);

    internal sealed record Signature(string SignedBy);

    internal sealed class ReportWorkflow(MeshKey key) : IWorkflowDefinition<ReportRequest>
    {
        public async Task RunAsync(IWorkflowContext context, ReportRequest input, CancellationToken cancellationToken)
        {
            var signature = await context.ReceiveAsync<Signature>("signature", cancellationToken);
            await context.StepAsync("print", _ => $"{key} {input.DayOfYear} {signature.SignedBy}", cancellationToken: cancellationToken);
        }
    }

    [Authorize(Roles = "clerk")]
    internal sealed class GuardedWorkflow : IWorkflowDefinition<ReportRequest>
    {
        public Task RunAsync(IWorkflowContext context, ReportRequest input, CancellationToken cancellationToken) =>
            context.StepAsync("print", _ => input.DayOfYear, cancellationToken: cancellationToken);
    }

    internal sealed class InvalidWorkflow(IState<Stock> state)
    {
        public Stock Stock => state.Value;
    }

    internal sealed class Schedule(IReminders<ISchedule> reminders, IMessages messages, TimeProvider clock) : ISchedule
    {
        public ValueTask Begin()
        {
            reminders.Cron("daily", "0 19 * * *", "UTC", schedule => schedule.Fire());
            return default;
        }

        public ValueTask Fire()
        {
            var now = clock.GetUtcNow();
            messages.To<IReport>($"{now:yyyy-MM-dd}").Send(report => report.StartAsync(new(now.DayOfYear)));
            return default;
        }
    }
}
