namespace Mesh.Benchmarks.Processes;

/// <summary>A process of a cluster failed.</summary>
/// <param name="name">The contender, and which of its processes.</param>
/// <param name="fault">What happened.</param>
internal sealed class NodeFailedException(string name, string fault) : Exception($"{name}: {fault}");
