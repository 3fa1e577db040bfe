using Mesh.Administration;
using Mesh.Primitives;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>Takes a node out of service while its store takes no writes and the stores of other nodes do.</summary>
internal sealed class StoreWatchFeature(ManagedNode node, IServiceProvider services) : INodeFeature
{
    public string Name => "store";

    public ReadinessCheck Readiness => node.State.StoreFault switch
    {
        { OthersDoBetter: true } fault => new(Name, fault.Why),
        var fault => new(Name, null) { Warning = fault?.Why },
    };

    public FeatureActor? DescribeActor(FeatureContext context)
    {
        Action<StoreFault?> setFault = fault => node.State.StoreFault = fault;
        return services.GetService<NodeStore>() is { Connection.Provider.HealthCheckInterval: { } interval } store
            ? new(Name, publish => ActorProps.Create(() => new StoreWatchActor(
                node.Context, store, interval, node.Plane.Leases.Voters, context.Queries, context.Leave, setFault, publish)))
            : null;
    }
}
