namespace Mesh.Benchmarks.Scale;

/// <summary>The settings that all nodes of a cluster share, besides Mesh's defaults.</summary>
/// <param name="Port">The port of every node's control plane. The data plane has the next one.</param>
/// <param name="With">More HOCON for each node; empty for none.</param>
internal sealed record ClusterSettings(int Port, string With);
