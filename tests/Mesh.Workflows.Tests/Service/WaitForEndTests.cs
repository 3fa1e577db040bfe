using System.Text;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Workflows.Tests;

public sealed class WaitForEndTests
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly string[] Ends = ["complete", "fail", "cancel", "terminate", "time-out"];

    private readonly FakeTimeProvider _clock = new();

    [MeshService("awaited")]
    public interface IAwaited : IWorkflow<string>, IWorkflowControl<string>;

    [MeshService("waiter")]
    public interface IWaiter : IWorkflow<WaitOrder, string>, IWorkflowControl<WaitOrder>;

    [Theory]
    [InlineData("before the start")]
    [InlineData("while it runs")]
    [InlineData("after the end")]
    public async Task WaitForEnd_InstanceEndsInAnyWay_ReturnsItsPhase(string waits)
    {
        await using var cluster = await StartAsync(1);

        await WaitIfAsync("before the start");
        foreach (var end in Ends)
        {
            await cluster.Get<IAwaited>(end).StartAsync(end, new() { Timeout = end == "time-out" ? TimeSpan.FromMinutes(30) : null });
        }

        await WaitIfAsync("while it runs");
        await cluster.Get<IAwaited>("cancel").CancelAsync();
        await cluster.Get<IAwaited>("terminate").TerminateAsync();
        await AdvanceAsync(cluster, TimeSpan.FromHours(2));
        await WaitIfAsync("after the end");

        var results = await Task.WhenAll(Ends.Select(end => GetResultAsync(cluster, end)));
        Assert.Equal("Completed Failed Cancelled Terminated Terminated", string.Join(' ', results));
        Assert.DoesNotContain(ReadAwaited(cluster), state => state.Contains("waiters", StringComparison.Ordinal));

        async Task WaitIfAsync(string moment)
        {
            foreach (var end in moment == waits ? Ends : [])
            {
                await cluster.Get<IWaiter>(end).StartAsync(new(end));
            }

            await cluster.WaitUntilIdleAsync();
        }
    }

    [Fact]
    public async Task WaitForEnd_OwnersAreKilled_ReplaysAndReturnsThePhase()
    {
        await using var cluster = await StartAsync(3);
        var waiter = cluster.Get<IWaiter>("a");
        await cluster.Get<IAwaited>("a").StartAsync("complete");
        await waiter.StartAsync(new("a") { SleepsAfterward = true });
        await cluster.WaitUntilIdleAsync();

        await ReplaceAsync(cluster.KillOwnerOf<IAwaited>("a"));
        await ReplaceAsync(cluster.KillOwnerOf<IWaiter>("a"));
        await cluster.RunFor(waiter, TimeSpan.FromHours(2));
        await ReplaceAsync(cluster.KillOwnerOf<IWaiter>("a"));

        Assert.Equal("Completed", (await cluster.RunToEnd(waiter)).Result);

        async Task ReplaceAsync(Task<MeshTestNode> killed) => await cluster.StartNode((await killed).Name);
    }

    [Theory]
    [InlineData("timeout", "null")]
    [InlineData("race", "lost")]
    [InlineData("cancel", null)]
    [InlineData("terminate", null)]
    public async Task WaitForEnd_WaitEndsFirst_LeavesNothingAtTheOtherKey(string how, string? result)
    {
        await using var cluster = await StartAsync(1);
        var waiter = cluster.Get<IWaiter>("a");
        await waiter.StartAsync(new("missing") { Races = how == "race" });
        await cluster.WaitUntilIdleAsync();
        Assert.Contains("\"format\":3", Assert.Single(ReadAwaited(cluster)), StringComparison.Ordinal); // 1.6 would drop the waiter
        Assert.Equal(WorkflowPhase.NotStarted, (await cluster.Get<IAwaited>("missing").GetStatusAsync()).Phase);

        await (how switch { "cancel" => waiter.CancelAsync(), "terminate" => waiter.TerminateAsync(), _ => default });
        var status = await cluster.RunToEnd(waiter);
        await cluster.WaitUntilIdleAsync();

        Assert.Equal(result, status.Result);
        Assert.Empty(ReadAwaited(cluster));
    }

    [Fact]
    public async Task WaitForEnd_InstanceStartsDaysLater_IsWaitingAndThenReturnsThePhase()
    {
        await using var cluster = await StartAsync(1);
        await cluster.Get<IWaiter>("a").StartAsync(new("late") { Days = 5 });
        await cluster.WaitUntilIdleAsync();
        await AdvanceAsync(cluster, 2 * Day);

        var waiting = await cluster.Background.ListAsync(new() { Name = "waiter", State = BackgroundState.Waiting });
        Assert.Equal("the end of awaited/late", Assert.Single(waiting.Items).WaitsFor);
        await cluster.Get<IAwaited>("late").StartAsync("complete");

        Assert.Equal("Completed", (await cluster.RunToEnd(cluster.Get<IWaiter>("a"))).Result);
    }

    [Fact]
    public async Task WaitForEnd_TooManyWaiters_FailsUntilAPlaceIsFreeAndKeepsItsTimeoutInARetry()
    {
        await using var cluster = await StartAsync(1);
        var (many, further) = (cluster.Get<IWaiter>("many"), cluster.Get<IWaiter>("further"));
        await many.StartAsync(new("missing") { Count = WorkflowLimits.MaxWaiters });
        await cluster.WaitUntilIdleAsync();

        await further.StartAsync(new("missing"));
        await cluster.WaitUntilIdleAsync();
        Assert.Equal("too-many-waiters", (await further.GetStatusAsync()).Error?.Code);
        await many.TerminateAsync();
        await cluster.WaitUntilIdleAsync();
        await further.RetryAsync();

        Assert.Equal("null", (await cluster.RunToEnd(further)).Result);
    }

    [Theory]
    [InlineData("self", 1, "its own end")]
    [InlineData("other", 0, "must be positive")]
    [InlineData("other", 3_651, "at most 3650 days")]
    public async Task WaitForEnd_InvalidArgument_BlocksTheInstance(string key, int days, string expected)
    {
        await using var cluster = await StartAsync(1);

        await cluster.Get<IWaiter>("self").StartAsync(new(key) { Days = days });

        var status = await cluster.Get<IWaiter>("self").GetStatusAsync();
        Assert.Equal(WorkflowPhase.Blocked, status.Phase);
        Assert.Contains(expected, status.Error!.Message, StringComparison.Ordinal);
    }

    private static async Task<string?> GetResultAsync(MeshTestCluster cluster, string key) =>
        (await cluster.Get<IWaiter>(key).GetStatusAsync()).Result;

    private static string[] ReadAwaited(MeshTestCluster cluster) =>
    [
        .. cluster.Database.Tables.AllRows.Where(row => row.Key.Service == "awaited" && row.Value.Stored.State is not null)
            .Select(row => Encoding.UTF8.GetString(row.Value.Stored.State!)),
    ];

    private Task AdvanceAsync(MeshTestCluster cluster, TimeSpan time)
    {
        _clock.Advance(time);
        return cluster.WaitUntilIdleAsync();
    }

    private Task<MeshTestCluster> StartAsync(int nodes) =>
        MeshTestCluster.StartAsync(nodes, _clock, mesh => mesh.AddWorkflow<IAwaited, Awaited>().AddWorkflow<IWaiter, Waiter>());

    public sealed record WaitOrder(string Key)
    {
        public int Days { get; init; } = 1;

        public int Count { get; init; } = 1;

        public bool Races { get; init; }

        public bool SleepsAfterward { get; init; }
    }

    private sealed class Awaited : IWorkflowDefinition<string>
    {
        public async Task RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken)
        {
            await context.SleepAsync("work", TimeSpan.FromHours(1), cancellationToken);
            if (input == "fail")
            {
                throw MeshException.Refused("workflow-terminated", "The code of an error does not decide the phase.");
            }
        }
    }

    private sealed class Waiter : IWorkflowDefinition<WaitOrder, string>
    {
        public async Task<string> RunAsync(IWorkflowContext context, WaitOrder input, CancellationToken cancellationToken)
        {
            if (input.Races)
            {
                await context.RaceAsync(
                    [token => WaitAsync(0, token), token => context.SleepAsync("short", TimeSpan.FromMinutes(1), token)],
                    cancellationToken);
                return "lost";
            }

            var phases = await Task.WhenAll(Enumerable.Range(0, input.Count).Select(number => WaitAsync(number, cancellationToken)));
            if (input.SleepsAfterward)
            {
                await context.SleepAsync("afterward", Day, cancellationToken);
            }

            return phases[0]?.ToString() ?? "null";

            Task<WorkflowPhase?> WaitAsync(int number, CancellationToken token) => input.Key == "self"
                ? context.To<IWaiter>(input.Key).WaitForEndAsync($"wait {number}", input.Days * Day, token)
                : context.To<IAwaited>(input.Key).WaitForEndAsync($"wait {number}", input.Days * Day, token);
        }
    }
}
