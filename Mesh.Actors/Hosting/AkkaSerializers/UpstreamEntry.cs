namespace Mesh.Upstreams;

/// <summary>The base of the entries that gateways replicate. Mesh.Gateway defines the kinds of entries, and their format.</summary>
/// <remarks>
/// This type must keep its name and its assembly. Distributed Data writes both into the files of <c>mesh.http.store</c>, and into messages
/// that also reach the nodes without a gateway. Such a node reads each entry as an instance of this type, and discards the message.
/// </remarks>
internal record UpstreamEntry
{
    public const string Manifest = "upstream-1";

    /// <summary>The name of the system actor to which the entries are sent.</summary>
    public const string ReplicatorName = "mesh-upstreams";

    /// <summary>The part that a gateway adds to the <see cref="Primitives.NodeModules"/>.</summary>
    internal sealed record Format(Action<BinaryWriter, UpstreamEntry> Write, Func<BinaryReader, UpstreamEntry> Read);
}
