using Mesh.Primitives;

namespace Mesh.Membership;

/// <summary>Whether this replica stands aside, and what it tells its peers. One thread at a time writes, and any thread reads.</summary>
internal sealed class StandAsideState
{
    private volatile HashSet<string>? _services; // null unless the replica stands aside
    private volatile ReplicaProblem _cause;
    private int _changes;

    /// <summary>What the peers are told. It follows <see cref="Cause"/> once the held keys have been listed.</summary>
    public ReplicaStatus Status { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); } = ReplicaStatus.None;

    /// <summary>What each peer is told about the connections to it. The dictionary is replaced, and never changed.</summary>
    public Dictionary<NodeIdentity, Reach> ReachOfPeers { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = [];

    /// <summary>Whether stand-ins may run work of this replica's keys that they have not reported yet.</summary>
    public bool HasJustReturned { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <inheritdoc cref="ReplicaStatus.IsPoolHealthy"/>
    public bool IsPoolHealthy => Status.IsPoolHealthy;

    public bool StandsAside => _services is not null;

    public ReplicaProblem Cause => _cause;

    /// <summary>Increases whenever other replicas may begin or cease to change the keys that are active on this replica.</summary>
    public int Changes => Volatile.Read(ref _changes);

    /// <summary>Returns whether the replica leaves the keys of a service to other replicas.</summary>
    public bool Covers(string service) => _services?.Contains(service) == true;

    /// <summary>Gives up the keys of some services.</summary>
    public void GiveUp(ReplicaProblem cause, HashSet<string> services) => Change(cause, services);

    /// <summary>Serves all keys again.</summary>
    public void Return() => Change(ReplicaProblem.None, services: null);

    /// <summary>Replaces the status, with the next number, unless its content is unchanged.</summary>
    public void Publish(ReplicaStatus status)
    {
        if (!status.HasSameContent(Status))
        {
            Status = status with { Number = Status.Number + 1 };
        }
    }

    private void Change(ReplicaProblem cause, HashSet<string>? services)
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
