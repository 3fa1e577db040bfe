using System.Collections.Concurrent;
using Mesh.Telemetry;

namespace Mesh.Keys;

/// <summary>
/// Limits how many mailbox turns and workflow steps hold connections of the application, over all services of a node. Thread-safe.
/// </summary>
/// <remarks>
/// A free place goes to the service that has the fewest places, and each service can have one place even above the limit. A backlog or
/// slow methods therefore never stop another service. Each waiter holds a background slot or a worker, which bounds the queues.
/// </remarks>
/// <param name="getLimit">Returns the number of places, given the size of the application's pool if that is known.</param>
internal sealed class ConnectionBudget(Func<int?, int> getLimit)
{
    private const int LimitForUnknownPool = 2;
    private const int DefaultServerConnections = 100;
    private const int MinShareOfServer = 4;
    private const int DefaultPoolSize = 100;

    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<Type, bool> _knownSources = new();
    private readonly ConcurrentDictionary<Type, bool> _otherSources = new();
    private readonly Dictionary<string, ServiceShare> _services = [];
    private int? _poolSize; // the smallest pool of IMeshDb and IMeshTransaction
    private int? _otherPoolSize; // the largest other pool
    private int? _assumedPoolSize;
    private int _running;
    private long _grants;

    /// <summary>The number of places in use, and the total number of places.</summary>
    public (int Running, int Limit) Count
    {
        get
        {
            lock (_lock)
            {
                return (_running, Limit);
            }
        }
    }

    /// <summary>Times the use of connections. They are real even if a test moves the node's clock.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    public ThrottledLog Log { get; init; } = ThrottledLog.None;

    /// <summary>Whether a mailbox turn keeps its place without a connection. A configured number has that meaning.</summary>
    public bool CountsWholeTurns { get; init; }

    /// <summary>The number of turns and steps that wait for a place.</summary>
    public int Waiting
    {
        get
        {
            lock (_lock)
            {
                return _services.Values.Sum(share => share.Waiting);
            }
        }
    }

    /// <summary>Whether a method has used a pool. Until then, the default limit is provisional.</summary>
    public bool KnowsPool => _poolSize is not null;

    private int Limit => getLimit(_poolSize ?? _otherPoolSize ?? _assumedPoolSize);

    /// <summary>Returns a quarter of the pool, or this node's part of a third of the server's connections if that is less.</summary>
    /// <param name="poolSize">The size of the application's pool; null until a method has used it.</param>
    /// <param name="serverConnections">The connections that the server allows; null if that is not known yet.</param>
    /// <param name="nodes">The number of nodes that run background work.</param>
    /// <param name="remaining">The most that the server has left for this node, beside Mesh's own connections; null if unknown.</param>
    public static int GetDefaultLimit(int? poolSize, int? serverConnections, int nodes, int? remaining = null)
    {
        var shareOfServer = Math.Max(MinShareOfServer, (serverConnections ?? DefaultServerConnections) / 3 / Math.Max(1, nodes));
        var limit = poolSize is { } size ? Math.Clamp(size / 4, 1, shareOfServer) : LimitForUnknownPool;
        return Math.Min(limit, remaining ?? limit);
    }

    /// <summary>Learns the size of a pool when a method first uses it. A <c>DbContext</c> may not exist outside of a request.</summary>
    /// <param name="source">The type of the context or data source.</param>
    /// <param name="getPoolSize">Called once for each type.</param>
    public void AddPool(Type source, Func<int> getPoolSize)
    {
        if (_knownSources.ContainsKey(source))
        {
            return;
        }

        var size = getPoolSize();
        _knownSources[source] = true;
        lock (_lock)
        {
            _poolSize = Math.Min(_poolSize ?? size, size);
        }

        Grant();
    }

    /// <summary>Learns the size of a pool that no commit uses. A small special pool must not shrink the node's budget.</summary>
    /// <param name="source">The type of the context or data source.</param>
    /// <param name="getPoolSize">Called once for each type.</param>
    public void AddOtherPool(Type source, Func<int> getPoolSize)
    {
        if (_otherSources.ContainsKey(source))
        {
            return;
        }

        var size = getPoolSize();
        _otherSources[source] = true;
        lock (_lock)
        {
            _otherPoolSize = Math.Max(_otherPoolSize ?? size, size);
        }

        Grant();
    }

    /// <summary>Assumes Npgsql's default size until a pool is known, for steps that may never use a pool.</summary>
    public void AssumeDefaultPool()
    {
        lock (_lock)
        {
            _assumedPoolSize = DefaultPoolSize;
        }

        Grant();
    }

    /// <summary>Whether the mailbox turns of a service keep their places without a connection.</summary>
    public bool KeepsPlaces(string service)
    {
        lock (_lock)
        {
            return CountsWholeTurns || GetShare(service).HasOverrun;
        }
    }

    /// <summary>
    /// Takes a place for a method that cannot wait any longer, up to a quarter above the limit. Too many methods of this service have
    /// started, so its later turns keep their places.
    /// </summary>
    public bool TryExceed(string service)
    {
        lock (_lock)
        {
            var (share, limit) = (GetShare(service), Limit);
            share.HasOverrun = true;
            if (_running >= limit + Math.Max(1, limit / 4))
            {
                return false;
            }

            Take(share);
            return true;
        }
    }

    /// <summary>Takes a place, or queues the work. <see cref="Release"/> must follow for each place.</summary>
    /// <param name="service">The service or the workflow.</param>
    /// <param name="onGranted">A brief action that is called when queued work gets its place.</param>
    /// <param name="hasStarted">Whether the application's code is running. Such work goes before the work that has yet to start.</param>
    public bool TryAcquire(string service, Action onGranted, bool hasStarted = false)
    {
        lock (_lock)
        {
            var share = GetShare(service);
            if (share.Running == 0 || (_running < Limit && FindNext() is null))
            {
                Take(share);
                return true;
            }

            (hasStarted ? share.Started : share.NotStarted).AddLast(onGranted);
            return false;
        }
    }

    /// <summary>Takes a place even if none is free, for a connection that cannot wait.</summary>
    public void AcquireNow(string service)
    {
        lock (_lock)
        {
            Take(GetShare(service));
        }
    }

    /// <summary>Removes started work from the queue. A grant that is already on its way still arrives.</summary>
    public void Withdraw(string service, Action onGranted)
    {
        lock (_lock)
        {
            _services[service].Started.Remove(onGranted);
        }
    }

    /// <summary>Passes a place to the next waiter.</summary>
    public void Release(string service)
    {
        lock (_lock)
        {
            _services[service].Running--;
            _running--;
        }

        Grant();
    }

    private void Grant()
    {
        while (true)
        {
            Action onGranted;
            lock (_lock)
            {
                if (FindNext() is not { } share || (share.Running > 0 && _running >= Limit))
                {
                    return;
                }

                Take(share);
                var queue = share.Started.Count > 0 ? share.Started : share.NotStarted;
                onGranted = queue.First!.Value;
                queue.RemoveFirst();
            }

            onGranted();
        }
    }

    private ServiceShare GetShare(string service)
    {
        if (!_services.TryGetValue(service, out var share))
        {
            _services[service] = share = new();
        }

        return share;
    }

    private ServiceShare? FindNext() =>
        _services.Values.Where(share => share.Waiting > 0).MinBy(share => (share.Running, share.LastGrant));

    private void Take(ServiceShare share)
    {
        _running++;
        share.Running++;
        share.LastGrant = ++_grants;
    }

    private sealed class ServiceShare
    {
        public LinkedList<Action> Started { get; } = new();

        public LinkedList<Action> NotStarted { get; } = new();

        public int Waiting => Started.Count + NotStarted.Count;

        public int Running { get; set; }

        public long LastGrant { get; set; }

        public bool HasOverrun { get; set; }
    }
}
