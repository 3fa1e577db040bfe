using System.Collections.Immutable;
using Akka.Cluster;
using Mesh.Administration;
using Mesh.FailureDetection;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Transport;

namespace Mesh.Hosting;

/// <summary>Carries out the <see cref="StandAsidePolicy"/>, and keeps the replica's status current. Thread-safe, and needs no pool thread.</summary>
/// <param name="node">The node, which must be a replica.</param>
/// <param name="self">The node as a candidate of its own routes.</param>
/// <param name="isEnabled">Whether this replica may stand aside. It stands in for other replicas in either case.</param>
internal sealed class StandAsideCoordinator(ManagedNode node, IPeer self, bool isEnabled)
{
    /// <summary>How long this replica's connection to a peer must have failed before the peers are told.</summary>
    /// <remarks>With the wait for a check, this is less than the 1.5 s after which two replicas that are cut off would stand in for each other.</remarks>
    private static readonly TimeSpan ReportUnreachedAfter = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly StandAsidePolicy _policy = new(node.Plane.Options.Detection.PingInterval);
    private readonly StandAsideState _state = node.Plane.StandAside;
    private ReplicaHealth _health;
    private ImmutableArray<ulong> _unreached = [];
    private bool _isExiting;
    private volatile bool _drainMayGiveUp;
    private HashSet<NodeIdentity> _peersAside = []; // when the held keys were last listed
    private volatile bool _hadStandIns; // at the previous decision
    private (ulong Status, TimeSpan Time) _returnedAt;

    /// <summary>Runs one check. Call it every <see cref="PoolHealth.CheckInterval"/>.</summary>
    /// <param name="pool">The thread pool.</param>
    /// <param name="isExiting">Whether the node has decided to exit.</param>
    public void Check(PoolHealth pool, bool isExiting)
    {
        var unreached = ListUnreached();
        Update(() =>
        {
            (_health, _isExiting, _unreached) = (_health.Check(pool, node.GetStoreCheck(), ListHeardPeers()), isExiting, unreached);
            Decide(ListPeers());
            PublishStatus();
        });

        // The peers move their own requests, because they now suspect this replica. A drain answers its requests by itself.
        if (_state.Status is { StandsAside: true, AsideBecause: not ReplicaProblem.Draining } && self.InFlight > 0)
        {
            node.Router.RerouteFrom(self);
        }
    }

    /// <inheritdoc cref="Services.Drain.OfferKeys"/>
    public bool OnDraining(bool mayGiveUp)
    {
        Update(() =>
        {
            _health = _health with { IsDraining = true };
            _drainMayGiveUp |= mayGiveUp;
            Decide(ListPeers());
            PublishStatus();
        });
        return _drainMayGiveUp && _hadStandIns;
    }

    /// <summary>Applies a peer's new status. If that peer has returned, it learns which of its keys still run here.</summary>
    public void OnPeerStatus(NodeIdentity peer)
    {
        node.Links.All.GetValueOrDefault(peer)?.ApplyPeerStatus();
        Update(() =>
        {
            // The peer confirms each new list. A new list for each confirmation would never end.
            if (!ListPeersAside().SetEquals(_peersAside) || IsCutOff() != _state.Status.IsCutOff)
            {
                PublishStatus();
            }
        });
    }

    private void Update(Action change)
    {
        bool hasRouteChanged;
        lock (_gate)
        {
            var (before, wasReturning) = (_state.Status, _state.HasJustReturned);
            change();
            if (before.StandsAside && !_state.Status.StandsAside)
            {
                _returnedAt = (_state.Status.Number, node.Context.Clock.Monotonic());
            }

            _state.ReachOfPeers = ReachReports.Create(_state.Status, ListHeardPeers());
            _state.HasJustReturned = _state.HasJustReturned && !HaveStandInsReported();
            hasRouteChanged = before.AsideBecause != _state.Status.AsideBecause || wasReturning != _state.HasJustReturned;
        }

        node.Plane.Statuses.SendChanges();
        if (hasRouteChanged)
        {
            node.Router.WakeWaiting();
        }
    }

    private void Decide(PeerStatus[] peers)
    {
        // A replica that exits with a fault takes no keys back. One that drains does, so that its last calls can reach its keys.
        if (!isEnabled || (_isExiting && _state.StandsAside && _state.Cause != ReplicaProblem.Draining))
        {
            return;
        }

        var (cause, standIns) = _policy.Decide(_health, _state.Cause, peers, node.Context.Clock.Monotonic());
        var services = node.State.View.Members
            .Where(member => member.Status == MemberStatus.Up && standIns.Contains(member.Identity))
            .SelectMany(member => member.Services)
            .ToHashSet();
        if (services.Count > 0)
        {
            // A drain stops its idle keys within moments, so it can wait until the list is complete.
            if (cause != ReplicaProblem.Draining || _state.StandsAside || (_drainMayGiveUp && HeldKeys.CanListAll(node.Services)))
            {
                _state.GiveUp(cause, services);
            }
        }
        else if (_state.StandsAside && !_hadStandIns) // they also disappear when the cluster removes this node, which it learns by the next check
        {
            _state.HasJustReturned = true;
            _state.Return();
        }

        _hadStandIns = services.Count > 0;
    }

    /// <summary>The keys are listed after they were given up, so that no work can begin here without being listed.</summary>
    private void PublishStatus()
    {
        var (cause, peersAside, isCutOff) = (_state.Cause, ListPeersAside(), IsCutOff());
        var mayHold = _state.StandsAside || isCutOff || peersAside.Count > 0 || _peersAside.Count > 0 || !_state.Status.IsOrdinary;
        var cannotCommit = cause == ReplicaProblem.StoreLost && _health.HasLongLostStore;
        _peersAside = peersAside;
        _state.Publish(new()
        {
            AsideBecause = cause,
            Problems = _health.Problems,
            Symptoms = _health.Symptoms,
            Unreached = _unreached,
            IsCutOff = isCutOff,
            HeldKeys = mayHold && !cannotCommit ? HeldKeys.List(node.Services, cause, _health.IsDraining) : [],
        });
    }

    private ImmutableArray<ulong> ListUnreached()
    {
        var links = node.Links.Active.Where(link => link.UnreachedFor >= ReportUnreachedAfter);
        return [.. links.Select(link => ReplicaStatus.GetHash(link.Identity)).Take(ReplicaStatus.MaxHeldKeys).Order()];
    }

    private bool IsCutOff() => ListHeardPeers().Any(peer => peer.ReachOfThisNode == Reach.CutOff);

    private PeerStatus[] ListHeardPeers() => [.. ListPeers().Where(peer => _policy.Hears(peer, node.Context.Clock.Monotonic()))];

    private HashSet<NodeIdentity> ListPeersAside() => [.. node.Links.Active.Where(link => link.Status.StandsAside).Select(link => link.Identity)];

    private bool HaveStandInsReported() =>
        node.Context.Clock.Monotonic() - _returnedAt.Time >= _policy.ReportDelay || ListPeers().All(peer => peer.Seen >= _returnedAt.Status);

    private PeerStatus[] ListPeers()
    {
        var links = node.Links.All;
        return
        [
            .. from peer in node.Plane.Statuses.List()
               where links.ContainsKey(peer.Node)
               select peer with { IsDraining = links[peer.Node].IsDraining },
        ];
    }
}
