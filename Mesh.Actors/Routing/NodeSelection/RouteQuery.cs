using Mesh.FailureDetection;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Routing;

/// <summary>The input of a route policy: the same query gives the same choice.</summary>
/// <param name="ring">The service's ring; not empty.</param>
/// <param name="peers">The ring's members as this node sees them, index for index.</param>
/// <param name="position">The key's position; for a request without a key, a number that varies from request to request.</param>
/// <param name="tried">Names of the nodes that must not get the request again.</param>
/// <param name="keepsState">Whether the service keeps an actor for each key. Its state is on one node, so a route leaves that
/// node only for stronger reasons than one late answer; a route to a handler leaves at once.</param>
/// <param name="conditions">Loads, slow-start shares and other conditions; null for none.</param>
internal readonly ref struct RouteQuery(
    Ring ring,
    ReadOnlySpan<ICandidate> peers,
    ulong position,
    ReadOnlySpan<string> tried,
    bool keepsState = false,
    RouteConditions? conditions = null)
{
    private const int MinForFailingOpen = 3;

    public Ring Ring { get; } = ring;

    public ReadOnlySpan<ICandidate> Peers { get; } = peers;

    public ulong Position { get; } = position;

    public ReadOnlySpan<string> Tried { get; } = tried;

    public RouteConditions Conditions { get; } = conditions ?? RouteConditions.None;

    /// <summary>Whether suspicions are ignored for which this node itself may be the cause; see <see cref="WithFailOpen"/>.</summary>
    public bool FailsOpen { get; private init; }

    public bool WasTried(int member) => !Tried.IsEmpty && Tried.Contains(Peers[member].Name);

    /// <summary>The recorded state of the members; when empty, each member is examined when it is needed.</summary>
    public ReadOnlySpan<CandidateSnapshot> Snapshot { get; init; }

    /// <summary>Whether the request should avoid the member, if another one can take it.</summary>
    public bool Avoids(int member) => Snapshot is [var snapshot]
        ? CandidateSnapshot.Has(snapshot.Barred, member) || (CandidateSnapshot.Has(snapshot.Doubted, member) && !FailsOpen)
        : Peers[member].IsDraining
            || (IsSuspect(member) && !(FailsOpen && Peers[member].IsWeaklySuspect))
            || (IsEjected(member) && !FailsOpen);

    /// <summary>Whether the member is in its slow start, and the key is not in the share that it already gets.</summary>
    public bool IsTooNew(int member) =>
        !Conditions.Shares.IsEmpty && SeededDraw.Fraction(Position, 0) >= Conditions.Shares[member];

    /// <summary>Whether one more request keeps the member within its bound: the load factor × its fair share.</summary>
    public bool HasRoom(int member)
    {
        if (Snapshot is [var snapshot])
        {
            return !CandidateSnapshot.Has(snapshot.Full, member);
        }

        if (Conditions.Service is not { } service)
        {
            return true;
        }

        var fair = (service.InFlight + 1.0) * Ring.Members[member].Weight / Conditions.TotalWeight;
        return Conditions.Loads[member].InFlight < Math.Ceiling(Conditions.LoadFactor * fair);
    }

    /// <summary>The cost of one more request at the member; only meaningful in comparisons.</summary>
    public double CostOf(int member) =>
        (Conditions.Loads.IsEmpty ? Peers[member].InFlight + 1 : Conditions.Loads[member].Cost)
        / Ring.Members[member].Weight;

    /// <summary>Whether one member is expected to answer sooner than another.</summary>
    public bool Prefers(int one, int other) =>
        Snapshot is [{ Preferred: >= 0 } snapshot] ? one == snapshot.Preferred : CostOf(one) < CostOf(other);

    /// <summary>
    /// Reads the state of all members, of which there must be no more than <see cref="CandidateSnapshot.MaxMembers"/>.
    /// </summary>
    /// <param name="bounded">Whether the room of members matters.</param>
    public CandidateSnapshot TakeSnapshot(bool bounded)
    {
        var snapshot = new CandidateSnapshot { Preferred = -1 };
        for (var member = 0; member < Peers.Length; member++)
        {
            var isSuspect = IsSuspect(member);
            var isWeak = isSuspect && Peers[member].IsWeaklySuspect;
            snapshot.Barred |= CandidateSnapshot.Bit(Peers[member].IsDraining || (isSuspect && !isWeak), member);
            snapshot.Doubted |= CandidateSnapshot.Bit(isWeak || IsEjected(member), member);
            snapshot.Full |= CandidateSnapshot.Bit(bounded && !HasRoom(member), member);
        }

        return snapshot;
    }

    /// <summary>
    /// The same query, but failing open if more than half of the members are in doubt: then this node is more likely to be wrong.
    /// Lost connections are not in doubt, nor is silence beyond phi's threshold, which this node raises while it is starved. With
    /// fewer than three in doubt, two frozen nodes are as likely as one wrong observer.
    /// </summary>
    /// <remarks>Counts all members, so it is called only when the first choice is avoided.</remarks>
    public RouteQuery WithFailOpen()
    {
        var inDoubt = 0;
        for (var member = 0; member < Peers.Length; member++)
        {
            inDoubt += IsDoubted(member) ? 1 : 0;
        }

        return this with
        {
            FailsOpen = inDoubt >= MinForFailingOpen && 2 * inDoubt > Peers.Length && inDoubt < Peers.Length,
        };
    }

    private bool IsDoubted(int member) => Snapshot is [var snapshot]
        ? CandidateSnapshot.Has(snapshot.Doubted, member)
        : IsEjected(member) || (IsSuspect(member) && Peers[member].IsWeaklySuspect);

    private bool IsSuspect(int member) =>
        Conditions.AvoidsSuspects && (keepsState ? Peers[member].IsSilent : Peers[member].IsSuspect);

    private bool IsEjected(int member) => !Conditions.Loads.IsEmpty && Conditions.Loads[member].IsEjected;
}

/// <summary>The node chosen for a request, with the reason.</summary>
/// <param name="Member">An index into the ring's members; -1 when no node is left.</param>
/// <param name="Rule">The rule that chose the node.</param>
/// <param name="UsedPeerState">Whether the choice depends on the state of members, not only on the ring and the number.</param>
internal readonly record struct Route(int Member, RouteRule Rule, bool UsedPeerState = false)
{
    public static Route None => new(-1, RouteRule.NobodyLeft, UsedPeerState: true);
}

/// <summary>The rules that can choose a node.</summary>
internal enum RouteRule : byte
{
    /// <summary>The owner is healthy, or keeps the key's actor and is not silent.</summary>
    Owner,

    /// <summary>The owner is suspect or was tried: the first healthy successor.</summary>
    HealthySuccessor,

    /// <summary>Every remaining node is suspect: the first of the preference list is chosen anyway.</summary>
    AllSuspect,

    /// <summary>A request without a key: the next healthy node in turn.</summary>
    Turn,

    /// <summary>Strict affinity, and the owner is suspect or not connected: the request waits on this node for it.</summary>
    AwaitsOwner,

    /// <summary>The owner is in its slow start, and the key is not in its share yet: the next node.</summary>
    SlowStart,

    /// <summary>The owner has more than its share in flight: the first of the preference list that has room.</summary>
    Spilled,

    /// <summary>A request without a key: the less loaded of two healthy nodes drawn at random.</summary>
    LessLoaded,

    /// <summary>A request without a key: a healthy node drawn at random.</summary>
    Drawn,

    /// <summary>All nodes of the ring were tried.</summary>
    NobodyLeft,

    /// <summary>
    /// The owner is absent or stands aside: the next node of the preference list stands in for it. Only for keys whose state is in a store.
    /// </summary>
    StandIn,

    /// <summary>The request continues a stream, which only the node that has opened it can do.</summary>
    Pinned,

    /// <summary>The request only reads, and the caller's node answers it from the key's row.</summary>
    RowRead,
}
