using Mesh.Primitives;

namespace Mesh.Membership;

/// <summary>
/// Checks whether this node may serve a strict service's keys: runs the <see cref="Handover"/>, and checks the lease.
/// Thread-safe; <see cref="OwnershipAt"/> and <see cref="HasLease"/> take no lock.
/// </summary>
internal sealed partial class KeyOwnershipGuard
{
    private readonly Lock _gate = new();
    private readonly NodeIdentity _self;
    private readonly StateGossip _states;
    private readonly Func<TimeSpan, bool> _holdsLease;
    private readonly Func<NodeIdentity, TimeSpan, bool> _hasLapsed;
    private readonly TimeProvider _clock;
    private Handover _handover; // replaced under _gate

    /// <param name="service">The service's name.</param>
    /// <param name="self">This node.</param>
    /// <param name="states">Exchanges ring states with peers.</param>
    /// <param name="holdsLease">Whether this node holds the lease at a monotonic time.</param>
    /// <param name="hasLapsed">Whether a removed node can't hold a lease any more at a monotonic time.</param>
    /// <param name="clock">The node's clock.</param>
    /// <param name="safeguards">The safeguards; tests switch some off.</param>
    public KeyOwnershipGuard(
        string service,
        NodeIdentity self,
        StateGossip states,
        Func<TimeSpan, bool> holdsLease,
        Func<NodeIdentity, TimeSpan, bool> hasLapsed,
        TimeProvider clock,
        Safeguards safeguards)
    {
        _self = self;
        _states = states;
        _holdsLease = holdsLease;
        _hasLapsed = hasLapsed;
        _clock = clock;
        _handover = Handover.Of(
            service, self, clock.GetUtcNow().ToUnixTimeMilliseconds(), safeguards.IsOn(Safeguard.ReleaseBeforeTakeover));
        states.WatchRing(service, peer => Update(now => WithStateOf(now, peer))); // two threads may have received states: the newest counts
    }

    /// <summary>Raised when this node may serve more keys than before, on the thread that caused it.</summary>
    public event Action? Settled;

    /// <summary>The service whose ring assigns the keys; null if the handover has the name of that service.</summary>
    public string? RingService { get; init; }

    /// <inheritdoc cref="Handover.Term"/>
    public long Term => State.Term;

    /// <inheritdoc cref="Handover.Rings"/>
    public int Rings => State.Rings;

    /// <summary>Whether strict work may start at this moment.</summary>
    public bool HasLease => _holdsLease(_clock.Monotonic());

    /// <summary>The current state of the handover.</summary>
    public Handover State => Volatile.Read(ref _handover);

    /// <inheritdoc cref="Handover.OwnershipAt"/>
    public KeyOwnership OwnershipAt(ulong position) => State.OwnershipAt(position);

    /// <summary>Applies a membership change; see <see cref="Handover.WithRing"/>.</summary>
    public void ApplyView(MeshView view)
    {
        var service = RingService ?? State.Service;
        var offering = view.Members.Where(member => member.Services.Contains(service)).ToArray();
        var ring = IncarnationRing.Of(view.Services.GetValueOrDefault(service), _self);
        Update(now =>
        {
            if (StandAside is not null)
            {
                _limit = _limit.WithRing(ring, _clock.Monotonic());
            }

            var taken = now.WithRing(
                ring,
                [.. offering.Select(IdentityOf)],
                [.. offering.Where(HasLeft).Select(IdentityOf)]);
            return offering.Select(IdentityOf).Aggregate(taken, WithStateOf);
        });
        ApplyReadLeases(offering, view.Self);
    }

    /// <inheritdoc cref="Handover.WithWorkStopped"/>
    public void ReportWorkStopped(int rings, BusyKeys? busy = null) => Update(now => now.WithWorkStopped(rings, busy ?? BusyKeys.None));

    /// <summary>Checks for leases that have expired. Called every few milliseconds.</summary>
    public void CheckExpiredLeases()
    {
        var lapsed = State.Unfenced.Where(node => HasLapsed(node, _clock.Monotonic())).ToArray();
        if (lapsed.Length > 0)
        {
            Update(now => lapsed.Aggregate(now, (then, node) => then.WithFenceExpired(node)));
        }
    }

    private void Update(Func<Handover, Handover> transition)
    {
        bool hasSettled;
        lock (_gate)
        {
            var before = _handover;
            var after = transition(before);
            Volatile.Write(ref _handover, after);
            if (after.Rings > 0 && (before.Rings == 0 || after.ToPublish != before.ToPublish))
            {
                _states.Publish(after.ToPublish);
            }

            hasSettled = after.ServesMoreThan(before);
        }

        if (hasSettled)
        {
            Settled?.Invoke();
        }
    }

    /// <summary>Applies the peer's latest state, which may have arrived before the peer was a known member.</summary>
    private Handover WithStateOf(Handover handover, NodeIdentity peer)
    {
        if (_states.RingOf(peer, handover.Service) is not { } received)
        {
            return handover;
        }

        if (StandAside is not null)
        {
            _limit = _limit.WithReport(peer, received.State);
        }

        return handover.WithPeerState(peer, received.State);
    }

    private static bool HasLeft(MeshMember member) => member.Status
        is Akka.Cluster.MemberStatus.Leaving or Akka.Cluster.MemberStatus.Exiting or Akka.Cluster.MemberStatus.Down;

    private static NodeIdentity IdentityOf(MeshMember member) => new(member.Name, member.Incarnation);
}
