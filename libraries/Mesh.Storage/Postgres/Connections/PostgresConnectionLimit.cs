namespace Mesh.Storage.Postgres;

/// <summary>Applies the <see cref="ConnectionShare"/> to the sessions of a store. Thread-safe.</summary>
/// <param name="sessions">The sessions.</param>
/// <param name="poolSize">The maximum number of sessions.</param>
/// <param name="isConfigured">Whether the user has chosen the size of the pool.</param>
internal sealed class PostgresConnectionLimit(PostgresSessions sessions, int poolSize, bool isConfigured) : IConnectionLimit
{
    private const int ReservedConnections = 1;

    private readonly Lock _lock = new();
    private volatile ConnectionShare? _share;
    private int? _serverConnections;
    private int _nodes;

    /// <inheritdoc/>
    public int Current => _share?.Own ?? (poolSize + ReservedConnections);

    /// <inheritdoc/>
    public ConnectionShare? Share => _share;

    /// <summary>Records the connection limit of Mesh's role for the next update; null behind a pooler, which has its own limits.</summary>
    public void SetServerConnections(int? count)
    {
        lock (_lock)
        {
            _serverConnections = count;
        }
    }

    /// <summary>Returns the connections that remain for background work on this node; null if the user's pool size turns that limit off.</summary>
    /// <param name="application">The limit of the application's role.</param>
    public int? GetRemaining(PostgresServerLimit application)
    {
        if (_share is null && application.Connections == application.ServerConnections)
        {
            return null;
        }

        // A large configured pool is a ceiling that a node rarely reaches.
        return new ConnectionShare(application.Connections, Volatile.Read(ref _nodes)).GetRemaining(Math.Min(Current, ConnectionShare.Max));
    }

    /// <inheritdoc/>
    public ValueTask UpdateAsync(int nodes)
    {
        bool hasShrunk;
        lock (_lock)
        {
            var previous = Current;
            _nodes = nodes > 0 ? nodes : _nodes; // a starting node can share the store with running nodes of this process
            _share = !isConfigured && _serverConnections is { } server ? new ConnectionShare(server, _nodes) : null;
            sessions.SetShare(Current - ReservedConnections);
            hasShrunk = Current < previous;
        }

        return hasShrunk ? sessions.ShrinkAsync() : ValueTask.CompletedTask;
    }
}
