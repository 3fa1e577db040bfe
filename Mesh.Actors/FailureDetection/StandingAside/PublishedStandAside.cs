using System.Collections.Immutable;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.FailureDetection;

/// <summary>What keys, routes and connections read of the <see cref="StandAsideState"/>. One thread at a time writes, and any thread reads.</summary>
internal sealed class PublishedStandAside : IStandAside
{
    private volatile IReadOnlySet<string>? _services; // null unless the replica stands aside
    private volatile ReplicaProblem _cause;
    private int _changes;

    /// <summary>What the peers are told. It follows <see cref="Cause"/> once the held keys have been listed.</summary>
    public ReplicaStatus Status { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); } = ReplicaStatus.None;

    /// <summary>What each peer is told about the connections to it. The dictionary is replaced, and never changed.</summary>
    public Dictionary<NodeIdentity, Reach> ReachOfPeers { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); } = [];

    /// <summary>Whether stand-ins may run work of this replica's keys that they have not reported yet.</summary>
    public bool HasJustReturned { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public bool IsPoolHealthy => Status.IsPoolHealthy;

    public bool StandsAside => _services is not null;

    public ReplicaProblem Cause => _cause;

    public bool IsForDrain => _cause == ReplicaProblem.Draining;

    public int Changes => Volatile.Read(ref _changes);

    public bool Covers(string service) => _services?.Contains(service) == true;

    /// <summary>Publishes a step. Other threads see each write at once, so the order of the writes matters.</summary>
    /// <param name="step">The step.</param>
    /// <param name="listHeldKeys">See <see cref="IStandAsideNode.ListHeldKeys"/>.</param>
    public void Apply(StandAsideStep step, Func<ReplicaProblem, bool, ImmutableArray<ulong>> listHeldKeys)
    {
        var state = step.State;
        if (StandsAside && !state.StandsAside)
        {
            HasJustReturned = true; // first, so that no key is claimed before the stand-ins have reported
        }

        GiveUp(state.Cause, state.StandsAside ? state.Services : null);
        if (step.Status is { } status)
        {
            status = status with { Number = Status.Number + 1, HeldKeys = step.ListsHeldKeys ? listHeldKeys(state.Cause, state.Health.IsDraining) : [] };
            Status = status.HasSameContent(Status) ? Status : status;
        }

        ReachOfPeers = step.ReachOfPeers;
        HasJustReturned = state.Return is not null;
    }

    /// <summary>Gives up the keys of some services. With null, the replica serves all keys again.</summary>
    public void GiveUp(ReplicaProblem cause, IReadOnlySet<string>? services)
    {
        if (cause == _cause && (services is null || _services!.SetEquals(services)))
        {
            return;
        }

        // A drain holds each active key until that key has stopped, so no other replica changes it.
        if ((cause | _cause) != ReplicaProblem.Draining)
        {
            Interlocked.Increment(ref _changes); // first, so that no key is served again with its old count
        }

        _cause = cause;
        _services = services;
    }
}
