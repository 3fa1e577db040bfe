using Mesh.Administration;
using Mesh.FailureDetection;
using Mesh.Keys;
using Mesh.Primitives;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>Takes a node out of service while it cannot write to the store and other nodes can.</summary>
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
        var connection = services.GetRequiredService<StoreConnection>();
        var health = services.GetRequiredService<StoreHealth>();
        node.GetStoreCheck = () => new(GetCheckState(health))
        {
            Running = health.RunningCheckTime,
            Last = health.LastCheckTime,
            BeforeLast = health.CheckTimeBeforeLast,
            Doubt = node.Plane.States.Own.Doubt,
        };
        var trustsLease = services.GetRequiredService<KeySettings>().TrustsLease;
        var voters = node.Plane.Leases.Voters;
        return connection.Provider?.HealthCheckInterval is { } interval
            ? new(Name, publish => ActorProps.Create(() => new StoreWatchActor(
                node.Context, connection, health, trustsLease, interval, voters, context.Queries, context.Leave, setFault, publish)
            {
                StandsAside = () => node.Plane.StandAside.StandsAside,
            }))
            : null;
    }

    private static StoreCheckState GetCheckState(StoreHealth health)
    {
        if (!health.IsLate)
        {
            return StoreCheckState.Prompt;
        }

        return health.HasCommittedWhileLate ? StoreCheckState.LateWhileCommitting : StoreCheckState.Late;
    }
}
