using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests.Cron;

[MeshService("stock")]
public interface IStock
{
    Task Count();
}

/// <summary>The first attempt of an hourly job has no cancellation token, and lasts until the test releases it.</summary>
public sealed class AbandonedRunTests(ITestOutputHelper output) : ScheduleTest(output)
{
    private const string FirstRun = "count/2030-01-01T01:00:00Z";

    private readonly Gate _gate = new();

    public override Task DisposeAsync()
    {
        _gate.Release.TrySetResult();
        return base.DisposeAsync();
    }

    [Theory]
    [InlineData(10, MeshJobState.Succeeded, "count 01T01:00,count 01T01:00,count 01T03:00")]
    [InlineData(1, MeshJobState.Failed, "count 01T01:00,count 01T03:00")]
    public async Task Run_AttemptIsAbandoned_RetryAndNextRunWaitUntilItReturns(int attempts, MeshJobState end, string runs)
    {
        await AbandonAsync(attempts, allowsOverlap: false);
        await WaitForLogAsync("Job waits for an abandoned method");
        await AdvanceAsync(0.5, times: 2);

        Assert.Equal(["count 01T01:00"], Runs);
        Assert.Equal(1, (await GetScheduleAsync()).SkipCount);

        _gate.Release.SetResult();
        await AdvanceUntilAsync(end);
        await AdvanceAsync(1);
        Assert.Equal(runs.Split(','), Runs);
    }

    [Fact]
    public async Task Run_AbandonedWhileOverlapIsAllowed_OnlyItsRetryWaits()
    {
        await AbandonAsync(attempts: 10, allowsOverlap: true);
        await AdvanceAsync(0.5, times: 2);
        Assert.Equal(["count 01T01:00", "count 01T02:00"], Runs);

        _gate.Release.SetResult();
        await AdvanceUntilAsync(MeshJobState.Succeeded);

        Assert.Equal(["count 01T01:00", "count 01T02:00", "count 01T01:00"], Runs);
    }

    [Fact]
    public async Task Run_NodeOfTheAbandonedAttemptDies_IsRetried()
    {
        await AbandonAsync(attempts: 10, allowsOverlap: false);

        await RestartAsync(mesh => mesh.AddService<IStock, Stock>(), hours: 0.1);
        await AdvanceUntilAsync(MeshJobState.Succeeded);

        Assert.Equal(["count 01T01:00", "count 01T01:00"], Runs);
    }

    [Fact]
    public async Task Run_OperatorCancelsTheAbandonedRun_ScheduleContinuesWhenItReturns()
    {
        await AbandonAsync(attempts: 10, allowsOverlap: false);

        Assert.True(await Cluster.Background.CancelJobAsync("stock", FirstRun));
        await AdvanceAsync(1);
        Assert.True(await Cluster.Background.FindJobAsync("stock", FirstRun) is { State: MeshJobState.Running, IsCancellationRequested: true });

        _gate.Release.SetResult();
        await AdvanceUntilAsync(MeshJobState.Canceled);
        await AdvanceAsync(1);

        Assert.Equal(["count 01T01:00", "count 01T03:00"], Runs);
    }

    protected override void AddServices(IServiceCollection services) => services.AddSingleton(_gate);

    private Task AdvanceUntilAsync(MeshJobState state) => Eventually.Async(
        async () =>
        {
            await AdvanceAsync(1.0 / 3600);
            return (await Cluster.Background.FindJobAsync("stock", FirstRun))?.State == state;
        },
        () => $"the run has not reached the state {state}",
        Timeout);

    private async Task AbandonAsync(int attempts, bool allowsOverlap)
    {
        await StartAsync(mesh => mesh
            .AddService<IStock, Stock>(stock => stock.MessageAttempts = attempts)
            .AddSchedule<IStock>("count", Hourly, "UTC", stock => stock.Count(), options => options.AllowOverlap = allowsOverlap));
        Clock.Advance(TimeSpan.FromMinutes(30));
        await _gate.Started.Task.WaitAsync(Timeout);
        Clock.Advance(TimeSpan.FromMinutes(2));
        await WaitForLogAsync("Method abandoned");
        await Cluster.WaitUntilIdleAsync();
    }

    public sealed class Gate
    {
        public TaskCompletionSource Started { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Release { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    public sealed class Stock(Journal journal, Gate gate, IMeshOperation operation) : IStock
    {
        public Task Count()
        {
            journal.Add("count", operation.DueTime);
            return gate.Started.TrySetResult() ? gate.Release.Task : Task.CompletedTask;
        }
    }
}
