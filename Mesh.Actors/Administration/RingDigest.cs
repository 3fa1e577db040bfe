namespace Mesh;

/// <summary>Identifies the hash ring that a node uses for a service.</summary>
/// <param name="Node">The name of the node.</param>
/// <param name="Digest">A hash of the ring. Nodes with the same ring report the same digest.</param>
public sealed record RingDigest(string Node, ulong Digest);
