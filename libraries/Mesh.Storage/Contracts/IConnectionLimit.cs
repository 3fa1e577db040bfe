namespace Mesh.Storage;

/// <summary>Limits the connections of a store to its share of the server. Thread-safe.</summary>
internal interface IConnectionLimit
{
    /// <summary>The current limit, including the connection of the health check.</summary>
    int Current { get; }

    /// <summary>The share; null if the limit is configured, if a pooler hides the server, or if no node uses the store.</summary>
    ConnectionShare? Share { get; }

    /// <summary>Derives the share, and closes the idle connections above it.</summary>
    /// <param name="nodes">The number of running nodes; 0 if the caller does not know that number.</param>
    ValueTask UpdateAsync(int nodes);
}
