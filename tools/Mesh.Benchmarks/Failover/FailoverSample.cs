namespace Mesh.Benchmarks.Failover;

/// <summary>The figures of one case in one round.</summary>
internal sealed record FailoverSample(FailoverCase Case, OpenLoopFigures Figures);
