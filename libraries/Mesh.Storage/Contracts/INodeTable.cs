namespace Mesh.Storage;

/// <summary>
/// The table <c>mesh_node</c>, through which replicas find each other, and clusters that share a store detect each other. Each method is
/// one attempt.
/// </summary>
/// <exception cref="DatabaseException">Every method reports each failure with this exception.</exception>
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
}

/// <summary>A node that uses the store.</summary>
/// <param name="Id">The node's name and incarnation.</param>
/// <param name="Address">The host and port of the node's control plane.</param>
/// <param name="Cluster">The id of the node's cluster; null if the node is a replica that has not joined a cluster.</param>
/// <param name="Services">The services whose state the node stores.</param>
internal sealed record NodeRow(string Id, string Address, string? Cluster, IReadOnlyList<string> Services)
{
    /// <summary>The age at which other nodes delete a row.</summary>
    public static readonly TimeSpan ExpiresAfter = TimeSpan.FromMinutes(1);

    /// <summary>The time since the row was last written, by the database's clock.</summary>
    public TimeSpan Age { get; init; }

    /// <summary>The SHA-256 hash of the node's certificate, in lowercase hexadecimal digits; null if the node has seeds.</summary>
    public string? CertificateHash { get; init; }

    /// <summary>The address of the cluster leader that the node sees; null if the node has seeds, is in no cluster, or is leaving.</summary>
    public string? Leader { get; init; }

    /// <summary>The <c>mesh.cluster.name</c> of a replica; null if it has none.</summary>
    public string? ClusterName { get; init; }

    /// <summary>The name of a replica's application, and the classes of its services; null if the node has seeds.</summary>
    public string? Application { get; init; }

    /// <summary>Whether the node finds its cluster through the table instead of seeds.</summary>
    public bool IsReplica => CertificateHash is not null;

    /// <summary>Whether the node is a replica that is leaving its cluster.</summary>
    public bool IsLeaving => IsReplica && Cluster is not null && Leader is null;
}
