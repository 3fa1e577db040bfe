namespace Mesh.Storage;

/// <summary>The table <c>mesh_node</c>, through which clusters that use one store notice each other. Each method is one attempt.</summary>
/// <exception cref="DatabaseException">From every method: whatever goes wrong.</exception>
internal interface INodeTable
{
    /// <summary>Inserts or updates a node's row, and resets its age.</summary>
    Task WriteAsync(NodeRow row);

    /// <summary>Returns all rows, in the order in which they were inserted.</summary>
    Task<IReadOnlyList<NodeRow>> ListAsync();

    /// <summary>Deletes a node's row.</summary>
    Task RemoveAsync(string id);

    /// <summary>Deletes the rows that have not been written for <see cref="NodeRow.ExpiresAfter"/>.</summary>
    Task RemoveExpiredAsync();

    /// <summary>Counts the recent health checks of nodes of Mesh 1.2.2 and earlier, which write no row. It may read many rows.</summary>
    Task<long> CountChecksOfUnlistedNodesAsync();
}

/// <summary>A node that uses the store.</summary>
/// <param name="Id">The node's name and incarnation.</param>
/// <param name="Address">The host and port of its control plane.</param>
/// <param name="Cluster">The id of its cluster.</param>
/// <param name="Services">The services whose state it stores.</param>
internal sealed record NodeRow(string Id, string Address, string Cluster, IReadOnlyList<string> Services)
{
    /// <summary>The age at which other nodes delete a row.</summary>
    public static readonly TimeSpan ExpiresAfter = TimeSpan.FromMinutes(1);

    /// <summary>The time since the row was last written, by the database's clock.</summary>
    public TimeSpan Age { get; init; }
}
