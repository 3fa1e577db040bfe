using System.Collections.Immutable;
using Mesh.Benchmarks.ClosedLoop;

namespace Mesh.Benchmarks.Reports;

/// <summary>The result of a verb.</summary>
/// <param name="Lines">The lines of the document.</param>
/// <param name="Goals">The goals in the document.</param>
/// <param name="IsWhole">Whether everything was measured.</param>
internal sealed record Findings(ImmutableArray<string> Lines, ImmutableArray<Goal> Goals, bool IsWhole);
