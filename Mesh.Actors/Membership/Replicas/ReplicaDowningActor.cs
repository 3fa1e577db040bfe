using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.SBR;
using Akka.Event;

namespace Mesh.Membership;

/// <summary>Runs Akka's split brain resolver in replica mode, and starts a new one when a decision has to wait.</summary>
/// <remarks>
/// A resolver that waits for its lease later acts on the decision that it made before. After an outage of the database, that would down
/// members that are reachable again. A new resolver waits for <c>stable-after</c>, and then decides with the facts of that time.
/// </remarks>
internal sealed class ReplicaDowningActor : ReceiveActor
{
    private readonly Cluster _cluster;
    private IActorRef? _resolver;

    public ReplicaDowningActor(Cluster cluster)
    {
        _cluster = cluster;
        Receive<DecisionAbandoned>(_ => StartResolver());
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(DecisionAbandoned));
        StartResolver();
    }

    private void StartResolver()
    {
        if (_resolver is { } former)
        {
            Context.Stop(former);
        }

        _resolver = Context.ActorOf(
            new SplitBrainResolverProvider(Context.System, _cluster).DowningActorProps.WithDispatcher(Context.Props.Dispatcher));
    }

    /// <summary>The resolver has asked for a lease that it will never get an answer for.</summary>
    internal sealed class DecisionAbandoned : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static DecisionAbandoned Instance { get; } = new();
    }
}
