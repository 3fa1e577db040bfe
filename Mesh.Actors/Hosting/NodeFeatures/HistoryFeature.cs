using Mesh.Administration;
using Mesh.Primitives;

namespace Mesh.Hosting;

/// <summary>Records the last minutes of this node, for the dashboard.</summary>
internal sealed class HistoryFeature(ManagedNode node) : INodeFeature
{
    public string Name => "history";

    public FeatureActor DescribeActor(FeatureContext context) => new(
        "chronicle", // a documented path
        _ => ActorProps.Create(() => new NodeHistoryActor(
            node.Context, node.History, node.Plane.Leases, node.Plane.States, node.Router, node.Services, () => node.Drain.RemainingWork)))
    {
        ReceivesAlarms = true,
    };
}
