namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>The figures of one contender under one load in one round.</summary>
internal sealed record Sample(string Contender, Cell Cell, int Round, LoopFigures Figures);
