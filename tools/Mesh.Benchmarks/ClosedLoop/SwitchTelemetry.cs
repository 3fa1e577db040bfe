using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>Switches the collection of a node's telemetry on or off.</summary>
/// <param name="IsOn">Whether to switch it on.</param>
internal sealed record SwitchTelemetry(bool IsOn) : NodeCommand
{
    internal override Task<NodeAnswer> RunAsync(IContenderNode node, CancellationToken cancellation)
    {
        node.SwitchTelemetry(IsOn);
        return Task.FromResult<NodeAnswer>(new NodeHasFinished());
    }
}
