using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Workflows.Tests.Recipes;

// recipe: docs/guides/workflow-control.md
[MeshService("sync")]
public interface ISync : IWorkflow<SyncSettings>, IWorkflowControl<SyncSettings>
{
    [StartsInstance(Restart = WorkflowRestart.IfEnded, IfUnreceived = UnreceivedSignalAction.StartNextRun)]
    ValueTask AddChange(SyncSettings input, Change change);
}

public sealed record SyncSettings(string Target);

public sealed record Change(string Path);
// end recipe

/// <summary>Runs the text of the guide on restarting, retrying and ending instances.</summary>
public sealed class ControlRecipeTests : IAsyncLifetime
{
    private readonly FakeSystems _systems = new();
    private MeshTestCluster _cluster = null!;

    public async Task InitializeAsync() => _cluster = await MeshTestCluster.StartAsync(
        1,
        new FakeTimeProvider(),
        mesh => mesh.AddWorkflow<ISync, SyncWorkflow>(),
        new() { Timeout = TimeSpan.FromMinutes(1), Services = services => services.AddSingleton<ISupplier>(_systems) });

    public Task DisposeAsync() => _cluster.DisposeAsync().AsTask();

    [Fact]
    public async Task Example_AfterAFailedStep_RetriesWithTheSameKeyAndDeletes()
    {
        var mesh = _cluster;
        _systems.Failure = call => call == 1 ? MeshException.Refused("locked", "The target is locked.") : null;

        // recipe: docs/guides/workflow-control.md
        var sync = mesh.Get<ISync>("customer-7");
        await sync.StartAsync(new SyncSettings("crm"), new() { Restart = WorkflowRestart.IfEnded, Timeout = TimeSpan.FromHours(2) });
        // end recipe
        await sync.AddChange(new("crm"), new("address"));
        Assert.Equal("locked", (await _cluster.RunToEnd(sync)).Error?.Code);

        // recipe: docs/guides/workflow-control.md
        if ((await sync.GetStatusAsync()).Phase == WorkflowPhase.Failed)
        {
            await sync.RetryAsync();
        }
        // end recipe
        Assert.Equal("workflow-timed-out", (await _cluster.RunToEnd(sync)).Error?.Code);
        Assert.Equal((2, 1), (_systems.Calls.Count, _systems.Calls.Distinct().Count()));
        await sync.AddChange(new("crm"), new("name"));
        Assert.Equal(WorkflowPhase.Running, (await sync.GetStatusAsync()).Phase);

        // recipe: docs/guides/workflow-control.md
        await sync.TerminateAsync("The customer has left.");
        await sync.DeleteAsync();
        // end recipe
        Assert.Equal(WorkflowPhase.NotStarted, (await sync.GetStatusAsync()).Phase);
    }

    [Fact]
    public async Task Contract_ForAnExternalCaller_HidesTheControlMethods()
    {
        var sync = _cluster.Get<ISync>("customer-7", new() { IsExternal = true });
        Func<ValueTask>[] calls =
        [
            () => sync.AddChange(new("crm"), new("address")),
            () => sync.StartAsync(new SyncSettings("crm"), new() { Restart = WorkflowRestart.IfEnded }),
            () => sync.RetryAsync(),
            () => sync.TerminateAsync(),
            () => sync.DeleteAsync(),
        ];

        foreach (var call in calls)
        {
            Assert.Equal("unknown-method", (await Assert.ThrowsAsync<MeshException>(async () => await call())).Code);
        }
    }

    private sealed class SyncWorkflow(ISupplier supplier) : IWorkflowDefinition<SyncSettings>
    {
        public async Task RunAsync(IWorkflowContext context, SyncSettings input, CancellationToken cancellationToken)
        {
            await context.ReceiveAsync<Change>("change", cancellationToken);
            await context.StepAsync("apply", step => supplier.ImportPageAsync(step.Id, 1, step.CancellationToken), cancellationToken);
            await context.SleepAsync("idle", TimeSpan.FromHours(3), cancellationToken);
        }
    }
}
