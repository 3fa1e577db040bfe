namespace Mesh.Benchmarks.Failover;

/// <summary>The outcome of a request.</summary>
/// <param name="Due">When it was due, as a timestamp.</param>
/// <param name="At">When it ended, as a timestamp.</param>
/// <param name="Failure">The kind of failure; null if it was answered.</param>
internal readonly record struct EndedRequest(long Due, long At, string? Failure);
