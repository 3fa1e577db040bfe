using System.Collections.Frozen;
using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Mesh.Identity;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Transport;

namespace Mesh.Administration;

/// <summary>
/// While a refused certificate separates this node from a member, asks the other members for their time, and makes the node at
/// fault leave. <c>/user/mesh/disputes</c>. <see cref="DisputePolicy"/> makes the decisions.
/// </summary>
internal sealed class DisputeActor : ReceiveActor, IWithTimers
{
    private const string AlarmKind = "certificate-refused";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly DataPlane _plane;
    private readonly TlsIdentity _identity;
    private readonly INodeQueryClient _queryClient;
    private readonly Action<int, string> _leave;
    private readonly Action<ImmutableArray<Alarm>> _publish;
    private MeshView _view = MeshView.Empty;
    private FrozenSet<UniqueAddress>? _membersAtJoin; // null until this node has joined
    private ImmutableArray<Alarm> _alarms = [];
    private bool _isAsking;

    /// <param name="plane">Has the open disputes.</param>
    /// <param name="identity">This node's certificate.</param>
    /// <param name="queryClient">Queries the other nodes.</param>
    /// <param name="leave">Makes this node drain, leave the cluster and stop, with an exit code and a reason.</param>
    /// <param name="publish">Receives all alarms of this kind whenever they change.</param>
    public DisputeActor(
        DataPlane plane,
        TlsIdentity identity,
        INodeQueryClient queryClient,
        Action<int, string> leave,
        Action<ImmutableArray<Alarm>> publish)
    {
        (_plane, _identity, _queryClient, _leave, _publish) = (plane, identity, queryClient, leave, publish);
        Receive<MeshView>(OnView);
        Receive<Check>(_ => OnCheck());
        Receive<DisputeEvidence>(OnEvidence);
        Receive<Status.Failure>(_ => _isAsking = false); // the next check asks again
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Timers.StartPeriodicTimer("check", Check.Instance, Interval);

    private void OnView(MeshView view)
    {
        _view = view;
        if (view.Self is { } self)
        {
            _membersAtJoin ??= view.Members.Select(member => member.Node).Where(node => node != self.Node).ToFrozenSet();
        }
    }

    private void OnCheck()
    {
        var open = Open();
        if (open.Length == 0)
        {
            Publish([]);
        }
        else if (!_isAsking)
        {
            _isAsking = true;
            AskAsync([.. open.Select(one => one.Peer.Name)], _view).PipeTo(Self);
        }
    }

    /// <summary>Asks all other members. The peers themselves can't be asked: the control plane uses the same certificates.</summary>
    private async Task<DisputeEvidence> AskAsync(ImmutableArray<string> peers, MeshView view)
    {
        var answers = await Task.WhenAll(_queryClient.Nodes
            .Where(node => node != view.Self?.Name && !peers.Contains(node))
            .Select(node => _queryClient.AskAsync(node, NodeQueryKinds.Certificates, Nothing.Instance, CancellationToken.None)))
            .ConfigureAwait(false);
        return new(view, _plane.Leases.Voters, _plane.Clock.GetUtcNow(), [.. answers]);
    }

    private void OnEvidence(DisputeEvidence evidence)
    {
        _isAsking = false;
        var own = ValidityPeriod.Of(_identity.Current.Own);
        var alarms = ImmutableArray.CreateBuilder<Alarm>();
        foreach (var (dispute, peer) in Open())
        {
            var lease = _plane.Options.Lease.Duration;
            var lastedFor = _plane.Clock.Monotonic() - dispute.Since;
            var verdict = DisputePolicy.Judge(
                dispute, evidence.FactsFor(dispute, peer, lastedFor, own, lease, _membersAtJoin?.Contains(peer.Node) == true));
            var why = DisputeText.Of(verdict.Fault, dispute, peer.Name, own, evidence);
            alarms.Add(new(AlarmKind, peer.Name, [peer.Name], why));
            switch (verdict.Step)
            {
                case DisputeStep.Leave:
                    _leave(verdict.Fault == DisputeFault.Unknown ? ExitCode.Removed : ExitCode.BadConfiguration, why);
                    return;
                case DisputeStep.RemovePeer:
                    _plane.Log.PeerRemovedForItsCertificate(peer.Name, why);
                    Cluster.Get(Context.System).Down(peer.Address);
                    break;
            }
        }

        Publish(alarms.ToImmutable());
    }

    /// <summary>Confirmed disputes with members. A refused node that only tries to join does no harm.</summary>
    private ImmutableArray<(CertificateDispute Dispute, MeshMember Peer)> Open() =>
    [
        .. _plane.Disputes.Open.Where(dispute => dispute.IsConfirmed)
            .Select(dispute => (dispute, _view.Members.FirstOrDefault(member => member.Address == dispute.Peer)))
            .Where(one => one.Item2 is { Status: not (MemberStatus.Down or MemberStatus.Removed) })
            .Select(one => (one.dispute, one.Item2!)),
    ];

    private void Publish(ImmutableArray<Alarm> alarms)
    {
        foreach (var alarm in alarms.Where(alarm => !_alarms.Any(known => known.Subject == alarm.Subject)))
        {
            _plane.Log.CertificateDisputed(alarm.Text);
        }

        if (!alarms.Select(alarm => alarm.Text).SequenceEqual(_alarms.Select(alarm => alarm.Text)))
        {
            _publish(alarms);
        }

        _alarms = alarms;
    }

    private sealed class Check : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static Check Instance { get; } = new();
    }
}
