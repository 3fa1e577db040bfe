using System.Collections.Immutable;
using Mesh.Primitives;

namespace Mesh.FailureDetection;

internal enum StandAsidePhase
{
    /// <summary>The replica serves its keys.</summary>
    Serving,

    /// <summary>The replica drains and has stand-ins, but cannot give up its keys yet.</summary>
    Offering,

    /// <summary>Other replicas serve the keys.</summary>
    Aside,

    /// <summary>The last decision found no reason to stay aside, or no stand-in. The replica returns if the next decision agrees.</summary>
    AboutToReturn,
}

/// <summary>All that a replica remembers in order to stand aside and to return. Only <see cref="StandAsideTransition"/> replaces it.</summary>
internal sealed record StandAsideState
{
    public StandAsidePhase Phase { get; init; }

    /// <summary>Why the replica stands aside. It is none exactly if <see cref="StandsAside"/> is false.</summary>
    public ReplicaProblem Cause { get; init; }

    /// <summary>The services whose keys the replica has given up. The set is empty exactly if <see cref="StandsAside"/> is false.</summary>
    public IReadOnlySet<string> Services { get; init; } = ImmutableHashSet<string>.Empty;

    /// <summary>The last return, until the stand-ins have reported which keys they still run. It can outlast <see cref="StandAsidePhase.Serving"/>.</summary>
    public UnconfirmedReturn? Return { get; init; }

    public ReplicaHealth Health { get; init; }

    /// <summary>The last check. Other events are decided with what that check has found.</summary>
    public StandAsideEvent.Checked LastCheck { get; init; } = new(Pool: default, Store: default, Unreached: [], IsExiting: false);

    /// <summary>Whether the drain has run the hooks that need other keys of this replica. It never becomes false again.</summary>
    public bool MayDrainGiveUp { get; init; }

    /// <summary>The peers that stood aside when the held keys were last listed.</summary>
    public IReadOnlySet<NodeIdentity> PeersAside { get; init; } = ImmutableHashSet<NodeIdentity>.Empty;

    public bool StandsAside => Phase is StandAsidePhase.Aside or StandAsidePhase.AboutToReturn;

    /// <summary>Whether the drain may stop its keys, because other replicas take them.</summary>
    public bool MayDrainStopKeys => MayDrainGiveUp && (Phase is StandAsidePhase.Offering or StandAsidePhase.Aside);
}

/// <param name="Status">The number of the status that announced the return.</param>
/// <param name="At">The monotonic time of the return.</param>
internal readonly record struct UnconfirmedReturn(ulong Status, TimeSpan At);
