using Microsoft.Extensions.Time.Testing;

namespace Mesh.Workflows.Tests;

public sealed class TransientEventTests
{
    [MeshService("export")]
    public interface IExport : IWorkflow<string>;

    [Fact]
    public async Task Workflow_PublishesItselfAndInAStep_ReachesListenersInOrder()
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        await using var cluster = await MeshTestCluster.StartAsync(
            nodes: 1, new FakeTimeProvider(), mesh => mesh.AddWorkflow<IExport, ExportWorkflow>().AddTransientTopic<Progress>());

        await cluster.Get<IExport>("anna").StartAsync("orders");

        var events = await cluster.Listen<Progress>("anna", patience.Token).Take(3).ToListAsync();
        Assert.Equal(["planned", "writing", "done"], events.Select(received => received.Value.Stage));
    }

    public sealed record Progress(string Stage);

    public sealed class ExportWorkflow(IMesh mesh) : IWorkflowDefinition<string>
    {
        public async Task RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken)
        {
            var key = context.Key;
            context.Publish("planned", new Progress("planned"));
            await context.StepAsync(
                "write", step => mesh.PublishAsync(key, new Progress("writing"), step.CancellationToken), cancellationToken);
            context.Publish("done", new Progress("done"));
        }
    }
}
