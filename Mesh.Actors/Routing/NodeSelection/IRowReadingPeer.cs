namespace Mesh.Routing;

/// <summary>This node, as the peer that can answer reads of other nodes' keys. Thread-safe.</summary>
internal interface IRowReadingPeer
{
    /// <summary>Whether this node can now answer a service's read-only calls from the rows of its keys.</summary>
    bool CanReadRows(string service);

    /// <summary>Describes who answers the read-only calls of another node's key; null if <c>row-reads</c> does not apply to the service.</summary>
    string? DescribeReads(string service);
}
