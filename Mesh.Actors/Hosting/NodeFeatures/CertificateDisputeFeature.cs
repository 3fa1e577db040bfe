using Mesh.Administration;
using Mesh.Primitives;

namespace Mesh.Hosting;

/// <summary>With TLS: finds the node at fault when one refuses another's certificate.</summary>
internal sealed class CertificateDisputeFeature(ManagedNode node) : INodeFeature
{
    public string Name => "certificates";

    public FeatureActor? DescribeActor(FeatureContext context) => node.Plane.Identity is { UsesPinning: false } identity
        ? new("disputes", publish => ActorProps.Create(
            () => new DisputeActor(node.Plane, identity, context.Queries, context.Leave, publish)))
        : null;
}
