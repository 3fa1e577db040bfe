using System.Collections.Concurrent;

namespace Mesh.Persistence;

/// <summary>
/// Limits how many keys run background work that can hold a connection of the application, over all services of a node. Thread-safe.
/// </summary>
/// <remarks>
/// A free place goes to the service that has the fewest places, and each service can have one place even above the limit. A backlog or
/// slow methods therefore never stop another service. Each waiting key holds a background slot of its service, which bounds the queues.
/// </remarks>
/// <param name="getLimit">Returns the number of places, given the size of the application's smallest pool if that is known.</param>
internal sealed class ConnectionBudget(Func<int?, int> getLimit)
{
    private const int LimitForUnknownPool = 2;
    private const int DefaultServerConnections = 100;
    private const int MinShareOfServer = 4;

    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<Type, bool> _knownSources = new();
    private readonly Dictionary<string, ServiceShare> _services = [];
    private int? _poolSize;
    private int _running;
    private long _grants;

    /// <summary>The number of places in use, and the total number of places.</summary>
    public (int Running, int Limit) Count
    {
        get
        {
            lock (_lock)
            {
                return (_running, getLimit(_poolSize));
            }
        }
    }

    /// <summary>Whether a method has used a pool. Until then, the default limit is provisional.</summary>
    public bool KnowsPool => _poolSize is not null;

    /// <summary>Returns a quarter of the pool, or this node's part of a third of the server's connections if that is less.</summary>
    /// <param name="poolSize">The size of the application's pool; null until a method has used it.</param>
    /// <param name="serverConnections">The connections that the server allows; null if that is not known yet.</param>
    /// <param name="nodes">The number of nodes that run background work.</param>
    public static int GetDefaultLimit(int? poolSize, int? serverConnections, int nodes)
    {
        var shareOfServer = Math.Max(MinShareOfServer, (serverConnections ?? DefaultServerConnections) / 3 / Math.Max(1, nodes));
        return poolSize is { } size ? Math.Clamp(size / 4, 1, shareOfServer) : LimitForUnknownPool;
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

    /// <summary>Takes a place, or queues the key. <see cref="Release"/> must follow in both cases.</summary>
    /// <param name="service">The key's service.</param>
    /// <param name="onGranted">A brief action that is called when a queued key gets its place.</param>
    public bool TryAcquire(string service, Action onGranted)
    {
        lock (_lock)
        {
            if (!_services.TryGetValue(service, out var share))
            {
                _services[service] = share = new();
            }

            if (share.Running == 0 || (_running < getLimit(_poolSize) && FindNext() is null))
            {
                Take(share);
                return true;
            }

            share.Waiting.Enqueue(onGranted);
            return false;
        }
    }

    /// <summary>Passes a place to the next key.</summary>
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
                if (FindNext() is not { } share || (share.Running > 0 && _running >= getLimit(_poolSize)))
                {
                    return;
                }

                Take(share);
                onGranted = share.Waiting.Dequeue();
            }

            onGranted();
        }
    }

    private ServiceShare? FindNext() =>
        _services.Values.Where(share => share.Waiting.Count > 0).MinBy(share => (share.Running, share.LastGrant));

    private void Take(ServiceShare share)
    {
        _running++;
        share.Running++;
        share.LastGrant = ++_grants;
    }

    private sealed class ServiceShare
    {
        public Queue<Action> Waiting { get; } = new();

        public int Running { get; set; }

        public long LastGrant { get; set; }
    }
}
