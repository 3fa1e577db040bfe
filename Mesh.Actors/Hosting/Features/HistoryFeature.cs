using Akka.Actor;
using Mesh.Administration;

namespace Mesh.Hosting;

/// <summary>Records the last minutes of this node, for the dashboard.</summary>
internal sealed class HistoryFeature(ManagedNode node) : INodeFeature
{
    public string Name => "history";

    public FeatureActor DescribeActor(FeatureContext context) => new(
        "chronicle", // a documented path
        _ => Props.Create(() => new NodeHistoryActor(
            node.Context, node.History, node.Plane.Leases, node.Plane.States, node.Router, node.Services, () => node.Drain.RemainingWork)))
    {
        ReceivesAlarms = true,
    };
}
