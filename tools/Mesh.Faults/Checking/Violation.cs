namespace Mesh.Faults.Checking;

/// <summary>A violated invariant.</summary>
/// <param name="Invariant">The name of the invariant.</param>
/// <param name="Detail">The request or key, and what was found.</param>
internal sealed record Violation(string Invariant, string Detail);
