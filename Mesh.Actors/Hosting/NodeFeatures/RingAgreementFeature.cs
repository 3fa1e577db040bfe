using Mesh.Administration;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Hosting;

/// <summary>Raises an alarm while nodes use different rings.</summary>
internal sealed class RingAgreementFeature(ManagedNode node) : INodeFeature
{
    public string Name => "rings";

    public FeatureActor DescribeActor(FeatureContext context) =>
        new("agreement", publish => ActorProps.Create(() => new RingAgreementActor(node.Context, node.Plane.States, publish)));
}
