using System.Collections.Frozen;
using Mesh.Primitives;

namespace Mesh.Membership;

/// <content>
/// Keys whose state is in a store. Only the node that has claimed a key in the store can write it, no matter which node serves it. So only
/// reads from memory need a rule: see <c>docs/internals/decisions/0024-takeover.md</c>.
/// </content>
internal sealed partial class KeyOwnershipGuard
{
    /// <summary>
    /// How recent the evidence of an owner's silence must be for another node to claim its keys: after that, the owner may be back.
    /// </summary>
    private static readonly TimeSpan Recent = TimeSpan.FromSeconds(1);

    /// <summary>How long a node that has claimed a key waits for the proof that its owner has lost it.</summary>
    private static readonly TimeSpan ProofTimeout = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan ProofInterval = TimeSpan.FromMilliseconds(10);

    private FrozenDictionary<NodeIdentity, TimeSpan> _readLeases = FrozenDictionary<NodeIdentity, TimeSpan>.Empty;

    // The same for those that have their reads confirmed, and also for removed ones until they are fenced.
    private FrozenDictionary<NodeIdentity, TimeSpan> _confirming = FrozenDictionary<NodeIdentity, TimeSpan>.Empty;

    private volatile HandoverLimit _limit = HandoverLimit.Empty; // replaced under the lock; stays empty with seeds

    /// <summary>This node's leases, and what it knows about those of other nodes; null unless the service's keys are in a store.</summary>
    public NodeLeases? Leases { get; init; }

    /// <summary>
    /// In replica mode, returns whether this node's own link finds a node absent; null with seeds. No node answers from memory in that mode,
    /// so a wrong result costs time but no proof is needed.
    /// </summary>
    public Func<NodeIdentity, bool>? IsAbsent { get; init; }

    /// <summary>Whether this replica stands aside; null with seeds, and for state in memory.</summary>
    public IStandAside? StandAside { get; init; }

    /// <summary>Returns whether another replica may still run work of the key at a position; null with seeds.</summary>
    public Func<ulong, bool>? IsHeldElsewhere { get; init; }

    /// <summary>Whether this replica leaves the service's keys to other replicas.</summary>
    public bool StandsAside => StandAside?.Covers(RingService ?? State.Service) == true;

    /// <summary>Whether this node may answer for keys that it owns from memory now.</summary>
    public bool MayReadFromMemory => Leases is null || Leases.Own.Reads.EpochAt(_clock.Monotonic()) is not null;

    /// <summary>
    /// Returns the epoch in which this node may answer for a key from memory, provided that it validated the key against the store in the
    /// same epoch; null if it must read the store for each request.
    /// </summary>
    public long? ReadEpochAt(ulong position)
    {
        if (!ServesAsOwnerAt(position))
        {
            return null;
        }

        // Both numbers only grow, so their sum changes whenever one of them does.
        return (Leases is null ? 0 : Leases.Own.Reads.EpochAt(_clock.Monotonic())) + (StandAside?.Changes ?? 0);
    }

    /// <summary>Whether this node owns a key, and has not left it to other replicas.</summary>
    public bool ServesAsOwnerAt(ulong position) => OwnershipAt(position) == KeyOwnership.Serve && !StandsAside;

    /// <summary>
    /// Whether this node may claim a key in the store. An owner without a read lease leaves the key to its stand-ins: otherwise they would
    /// take the claim from each other with every request.
    /// </summary>
    public bool MayClaimAt(ulong position) =>
        OwnershipAt(position) == KeyOwnership.Serve ? ReadEpochAt(position) is not null : MayStandInAt(position);

    /// <summary>Whether this node may serve a key: its own, or that of a silent node.</summary>
    public bool MayServeAt(ulong position) => ServesAsOwnerAt(position) || MayStandInAt(position);

    /// <summary>
    /// Whether this node may serve a key that it does not own, or has not gained yet: all others that may serve it are silent, or
    /// this replica has waited long enough for the handover.
    /// </summary>
    public bool MayStandInAt(ulong position) => IsAbsent is { } isAbsent
        ? !StandsAside && HasNoActiveRival(position, isAbsent)
        : Leases is not null && AreRivalsSilentSince(_clock.Monotonic() - Recent, position);

    /// <summary>Whether this node can serve a key only in place of another node. An owner that has waited long enough for the key does not.</summary>
    public bool IsStandInAt(ulong position) => OwnershipAt(position) != KeyOwnership.Serve && !HasNoActiveRival(position, isAbsent: _ => false);

    /// <summary>Whether other replicas may change a key that is active here: this replica stands aside, or the key's owner has returned.</summary>
    public bool HasYieldedAt(ulong position) => StandAside switch
    {
        null => false,
        { IsForDrain: true } => OwnershipAt(position) != KeyOwnership.Serve && !HasNoActiveRival(position, IsAbsent!),
        _ => !MayServeAt(position),
    };

    /// <summary>Returns the nodes in whose place this node serves a key, without those that are shutting down.</summary>
    public NodeIdentity[] FindFailedRivalsAt(ulong position) => IsStandInAt(position) && State.RivalsAt(position) is { } rivals
        ? [.. rivals.Where(node => _states.NodeOf(node)?.State.Draining != true)]
        : [];

    /// <summary>Whether voters have to confirm that this node may answer from memory.</summary>
    public bool NeedsConfirmation => Leases is { Confirmations.IsNeeded: true };

    /// <inheritdoc cref="ReadConfirmations.ConfirmAsync"/>
    public ValueTask<bool> ConfirmAsync() => Leases?.Confirmations.ConfirmAsync() ?? new(true);

    /// <inheritdoc cref="ReadConfirmations.TryAwait"/>
    public bool TryAwaitVoters(IConfirmedWork work) => Leases is { } leases && leases.Confirmations.TryAwait(work);

    /// <summary>
    /// Called after a key was claimed. Completes when no other node answers for it from memory any more; false if that can't be proved.
    /// </summary>
    /// <remarks>
    /// The cluster may have removed this node while its machine was paused. It must then write nothing under its claim, since the key's new
    /// owner does not check for such writes.
    /// </remarks>
    public async ValueTask<bool> IsTakenAsync(ulong position, CancellationToken giveUp)
    {
        if (IsAbsent is not null)
        {
            return MayServeAt(position);
        }

        var claimedAt = _clock.Monotonic();
        while (OwnershipAt(position) != KeyOwnership.Serve && !AreRivalsSilentSince(claimedAt, position))
        {
            if (Leases is null || giveUp.IsCancellationRequested || _clock.Monotonic() - claimedAt >= ProofTimeout)
            {
                return false;
            }

            await Task.Delay(ProofInterval, _clock, CancellationToken.None).ConfigureAwait(false);
        }

        return HasLease && await ConfirmAsync().ConfigureAwait(false);
    }

    private bool HasNoActiveRival(ulong position, Func<NodeIdentity, bool> isAbsent)
    {
        if (State.GetRivalsOrAwaited(position) is not { } rivals)
        {
            return false;
        }

        var (limit, now) = (_limit, _clock.Monotonic());
        return rivals.Where(node => limit.WaitsFor(node, position, now)).All(isAbsent);
    }

    /// <summary>Whether each node that may serve a key was without a read lease at some moment since a monotonic time.</summary>
    private bool AreRivalsSilentSince(TimeSpan since, ulong position)
    {
        if (Leases is not { } leases || State.RivalsAt(position) is not { } rivals)
        {
            return false;
        }

        var now = _clock.Monotonic();
        leases.Silences.Ask(now);
        return rivals.All(node => HasLapsed(node, now)
            || (_readLeases.TryGetValue(node, out var readLease) && leases.Silences.LastGapOf(node, readLease, now) >= since));
    }

    /// <summary>Whether voters have fenced a node, and it can't serve a key any more.</summary>
    /// <remarks>
    /// A node that has its reads and claims confirmed gets no confirmation once it is fenced, so its stored keys wait only as long as its
    /// read lease lasts. Any other would write under a claim that was under way, for as long as it has a lease.
    /// </remarks>
    private bool HasLapsed(NodeIdentity node, TimeSpan now) =>
        _hasLapsed(node, now)
        || (Leases is { } leases
            && _confirming.TryGetValue(node, out var readLease)
            && _hasLapsed(node, now + leases.Options.Duration - readLease));

    /// <summary>Records the read lease durations of the nodes that share this node's store: it can stand in only for those.</summary>
    private void ApplyReadLeases(IEnumerable<MeshMember> offering, MeshMember? self)
    {
        if (Leases is null)
        {
            return;
        }

        var sharing = offering.Where(member => member.ReadLease is not null && member.Store == self?.Store).ToArray();
        Volatile.Write(ref _readLeases, sharing.Select(ReadLeaseOf).ToFrozenDictionary());

        var unfenced = State.Unfenced.ToHashSet();
        Volatile.Write(ref _confirming, sharing.Where(member => member.ConfirmsReads && member.StoredServices.Contains(RingService ?? State.Service))
            .Select(ReadLeaseOf)
            .Concat(_confirming.Where(known => unfenced.Contains(known.Key)))
            .ToFrozenDictionary());

        static KeyValuePair<NodeIdentity, TimeSpan> ReadLeaseOf(MeshMember member) => new(member.Identity, member.ReadLease!.Value);
    }
}
