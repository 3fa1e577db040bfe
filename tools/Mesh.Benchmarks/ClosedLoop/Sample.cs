namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>The figures of one contender under one load in one round.</summary>
/// <param name="Contender">The contender.</param>
/// <param name="Cell">The load.</param>
/// <param name="Run">Counts the starts of the contender's processes, from 1.</param>
/// <param name="Round">Counts the measurements of this load within the run, from 1.</param>
/// <param name="Figures">The result.</param>
internal sealed record Sample(string Contender, Cell Cell, int Run, int Round, LoopFigures Figures);
