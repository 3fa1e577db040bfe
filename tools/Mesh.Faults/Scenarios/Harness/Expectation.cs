namespace Mesh.Faults.Scenarios;

/// <summary>A promise of a scenario, and what was found.</summary>
/// <param name="What">The promise, with its limit.</param>
/// <param name="Measured">What was measured.</param>
/// <param name="IsKept">Whether it held.</param>
internal sealed record Expectation(string What, string Measured, bool IsKept);
