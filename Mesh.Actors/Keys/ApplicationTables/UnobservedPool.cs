using System.Diagnostics.Metrics;
using Mesh.Primitives;
using Mesh.Storage.Postgres;

namespace Mesh.Keys;

/// <summary>A pool of the application that does not tell Mesh who opens its connections. Thread-safe.</summary>
/// <remarks>
/// Npgsql has no hook before it rents a connection, so work that can use the pool takes a place before it starts. While the pool has fewer
/// connections in use than such work has places, the oldest work gives its places back.
/// </remarks>
/// <param name="countUsed">Returns the number of connections that the application uses; null if that is unknown.</param>
/// <param name="clock">Times the checks.</param>
internal sealed class UnobservedPool(Func<int?> countUsed, TimeProvider clock)
{
    /// <summary>The time that work has to open its connection, and the interval of the checks.</summary>
    public static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>The longest time that work keeps its place because it is starting.</summary>
    private static readonly TimeSpan MaxStartTime = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly List<(ConnectionLease Lease, TimeSpan Since)> _holders = []; // oldest first
    private ITimer? _timer; // runs while there are holders

    /// <summary>Creates the pool of a connection string.</summary>
    public static UnobservedPool Create(string connectionString, TimeProvider clock)
    {
        var name = HeldConnections.GetPoolName(connectionString);
        return new(() => CountUsed(name), clock);
    }

    /// <summary>Creates a stand-in for a pool that is not known. All pools of the process count.</summary>
    public static UnobservedPool CreateUnknown(TimeProvider clock) => new(static () => CountUsed(name: null) ?? 0, clock);

    /// <summary>Waits for a place for work that has not started.</summary>
    public async ValueTask EnterAsync(ConnectionLease lease, CancellationToken cancellationToken)
    {
        await lease.OpenAsync(this, cancellationToken).ConfigureAwait(false);
        Add(lease);
    }

    /// <summary>Counts work that has already started.</summary>
    public void EnterNow(ConnectionLease lease)
    {
        lease.OpenNow(this);
        Add(lease);
    }

    /// <summary>Forgets work that has ended, or that does not use this pool.</summary>
    public void Exit(ConnectionLease lease)
    {
        lock (_lock)
        {
            _holders.RemoveAll(holder => holder.Lease == lease);
        }

        lease.Close(this);
    }

    /// <summary>
    /// Reads Npgsql's metric, and subtracts Mesh's own connections. A pool is named after its connection string, unless the application
    /// names it or it has several hosts. If no name matches, all pools of the process count.
    /// </summary>
    private static int? CountUsed(string? name)
    {
        int? own = null;
        int? all = null;
        using var listener = new MeterListener();
        listener.InstrumentPublished = static (instrument, listener) =>
        {
            if (instrument is { Meter.Name: "Npgsql", Name: "db.client.connection.count" })
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<int>((_, count, tags, _) =>
        {
            var labels = tags.ToArray();
            if (labels.Any(static label => label is { Key: "db.client.connection.state", Value: "used" }))
            {
                all = (all ?? 0) + count;
                own = name is not null && labels.Any(label => name.Equals(label.Value)) ? (own ?? 0) + count : own;
            }
        });
        listener.Start();
        var (heldOfPool, heldOfAll) = (HeldConnections.Count(name), HeldConnections.Count(pool: null));
        listener.RecordObservableInstruments();

        // Mesh may have opened or closed a connection meanwhile. The lower count never takes a place from work that has a connection.
        var used = own is not null
            ? own - Math.Min(heldOfPool, HeldConnections.Count(name))
            : all - Math.Min(heldOfAll, HeldConnections.Count(pool: null));
        return used < 0 ? 0 : used;
    }

    private void Add(ConnectionLease lease)
    {
        lock (_lock)
        {
            _holders.Add((lease, clock.Monotonic()));
            if (_timer is null)
            {
                using var noFlow = ExecutionContext.SuppressFlow(); // the timer outlives the work that has started it
                _timer = clock.CreateTimer(static pool => ((UnobservedPool)pool!).Check(), this, CheckInterval, CheckInterval);
            }
        }
    }

    private void Check()
    {
        var (checkedAt, used) = (clock.Monotonic(), countUsed());
        List<(ConnectionLease Lease, TimeSpan Since)> idle;
        lock (_lock)
        {
            var settled = _holders.FindAll(holder => checkedAt - holder.Since >= (holder.Lease.IsStarting ? MaxStartTime : CheckInterval));
            idle = settled[..Math.Max(0, settled.Count - (used ?? settled.Count))];
            _holders.RemoveAll(idle.Contains);
            if (_holders.Count == 0)
            {
                _timer?.Dispose();
                _timer = null;
            }
        }

        idle.ForEach(holder => holder.Lease.Close(this));
    }
}
