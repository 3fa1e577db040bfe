namespace Mesh.Membership;

/// <summary>Whether this replica stands aside, and what it tells its peers. One thread writes, and any thread reads.</summary>
internal sealed class StandAsideState
{
    private volatile HashSet<string>? _services; // null unless the replica stands aside
    private int _changes;

    /// <summary>Whether this node's thread pool is healthy, as its pings report.</summary>
    public bool IsPoolHealthy { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = true;

    /// <summary>What this node's pongs report.</summary>
    public StandAsideReport Report { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = StandAsideReport.None;

    /// <summary>Whether stand-ins may run messages of this replica's keys that their pongs have not reported yet.</summary>
    public bool HasJustReturned { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public bool StandsAside => _services is not null;

    /// <summary>Increases whenever the replica gives up keys or takes them back. Other replicas may have changed the keys meanwhile.</summary>
    public int Changes => Volatile.Read(ref _changes);

    /// <summary>Returns whether the replica leaves the keys of a service to other replicas.</summary>
    public bool Covers(string service) => _services?.Contains(service) == true;

    /// <summary>Sets the services whose keys the replica gives up; null if the replica does not stand aside.</summary>
    public void SetServices(HashSet<string>? services)
    {
        var isSame = services is null ? _services is null : _services?.SetEquals(services) == true;
        if (!isSame)
        {
            Interlocked.Increment(ref _changes); // first, so that no key is served again with its old count
            _services = services;
        }
    }
}
