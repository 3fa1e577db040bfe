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

    /// <summary>Records <c>max_connections</c> for the next update; null behind a pooler, which has its own limits.</summary>
    public void SetServerConnections(int? count)
    {
        lock (_lock)
        {
            _serverConnections = count;
        }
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
