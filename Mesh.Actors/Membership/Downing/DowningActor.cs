using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.SBR;
using Akka.Configuration;

namespace Mesh.Membership;

/// <summary>
/// Runs Akka's split brain resolver with the right strategy: majority by role until the voters first change, then majority by their list.
/// </summary>
internal sealed class DowningActor : ReceiveActor
{
    /// <summary>Has an effect only where the deployment names no strategy of its own.</summary>
    private static readonly Config ByList =
        ConfigurationFactory.ParseString("akka.cluster.split-brain-resolver.active-strategy = lease-majority");

    private readonly Quorum _voters;
    private readonly Cluster _cluster;
    private readonly Action _onVotersChanged;
    private IActorRef? _resolver;
    private bool _isByList;

    public DowningActor(Quorum voters, Cluster cluster)
    {
        (_voters, _cluster) = (voters, cluster);
        var self = Self;
        _onVotersChanged = () => self.Tell(VotersChanged.Instance);
        Receive<VotersChanged>(_ => StartResolver());
    }

    protected override void PreStart()
    {
        _voters.Changed += _onVotersChanged;
        StartResolver();
    }

    protected override void PostStop() => _voters.Changed -= _onVotersChanged;

    private void StartResolver()
    {
        var isByList = _voters.List.Number > 0;
        if (_resolver is not null && isByList == _isByList)
        {
            return; // the list strategy reads the current voters for each decision
        }

        _isByList = isByList;
        if (isByList)
        {
            Context.System.Settings.InjectTopLevelFallback(ByList);
        }

        if (_resolver is { } former)
        {
            Context.Stop(former);
        }

        _resolver = Context.ActorOf(
            new SplitBrainResolverProvider(Context.System, _cluster).DowningActorProps.WithDispatcher(Context.Props.Dispatcher));
    }

    private sealed class VotersChanged : INoSerializationVerificationNeeded
    {
        public static VotersChanged Instance { get; } = new();
    }
}
