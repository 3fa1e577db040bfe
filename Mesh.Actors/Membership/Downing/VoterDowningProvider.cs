using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.SBR;
using Mesh.Primitives;

namespace Mesh.Membership;

/// <summary>
/// Akka's split brain resolver, started again when the voters change for the first time. Created by Akka:
/// <c>akka.cluster.downing-provider-class</c>.
/// </summary>
/// <remarks>See <c>docs/internals/decisions/0027-voters-that-change.md</c>.</remarks>
internal sealed class VoterDowningProvider(ActorSystem system, Cluster cluster) : IDowningProvider
{
    private readonly SplitBrainResolverProvider _resolver = new(system, cluster);

    /// <inheritdoc/>
    public TimeSpan DownRemovalMargin => _resolver.DownRemovalMargin;

    /// <inheritdoc/>
    public Props DowningActorProps
    {
        get
        {
            if (system.Settings.Setup.Get<ReplicaSetup>().HasValue)
            {
                return ActorProps.Create(() => new ReplicaDowningActor(cluster));
            }

            return system.Settings.Setup.Get<VoterSetup>() is { HasValue: true } setup
                ? ActorProps.Create(() => new DowningActor(setup.Value.Voters, cluster))
                : _resolver.DowningActorProps;
        }
    }
}
