using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Contenders.Typed;

namespace Mesh.Benchmarks.Workflows;

/// <summary>A workflow of three steps as the request of a closed loop.</summary>
internal static class ShortWorkflows
{
    private const int Steps = 3;

    /// <summary>Adds the workflow, and a service that shows when the node is ready.</summary>
    internal static void AddServices(MeshBuilder mesh) =>
        mesh.AddService<EchoHandler>(MeshContenderNode.Service).AddWorkflow<ICount, WorkflowNode.CountWorkflow>();

    /// <summary>Starts a new instance, and waits for its result.</summary>
    internal static async ValueTask<Order> RunAsync(IMesh mesh, RequestOptions options)
    {
        var instance = mesh.Get<ICount>($"{Guid.NewGuid()}", options);
        await instance.StartAsync(Steps);
        return await instance.GetResultAsync() == Steps
            ? Order.Sample
            : throw new InvalidOperationException("A workflow has returned a wrong result.");
    }
}
