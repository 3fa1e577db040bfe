using System.Collections.Immutable;
using Mesh.Administration;
using Mesh.Primitives;
using Mesh.Services;

namespace Mesh.Hosting;

/// <summary>Stops a node from keeping state in memory that the rest of its cluster stores.</summary>
internal sealed class MissingStoreFeature(ManagedNode node) : INodeFeature
{
    public string Name => "missing-store";

    public FeatureActor? DescribeActor(FeatureContext context)
    {
        ImmutableArray<KeyedHost> hosts =
            [.. node.Services.All.OfType<KeyedHost>().Where(host => DurableServices.FindStateType(host.Definition) is not null)];
        if (hosts.IsEmpty)
        {
            return null;
        }

        var voters = node.Plane.Leases.Voters;
        return new(Name, _ => ActorProps.Create(() => new MissingStoreActor(node.Context, hosts, voters, context.Exit, context.Leave)));
    }
}
