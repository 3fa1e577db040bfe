using System.Collections.Immutable;

namespace Mesh.Benchmarks.Reports;

/// <summary>The result of a verb.</summary>
/// <param name="Lines">The lines of the document.</param>
/// <param name="IsWhole">Whether everything was measured.</param>
internal sealed record Findings(ImmutableArray<string> Lines, bool IsWhole);
