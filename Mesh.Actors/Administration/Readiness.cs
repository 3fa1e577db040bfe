using System.Collections.Immutable;

namespace Mesh;

/// <summary>Describes whether a node currently accepts requests.</summary>
/// <param name="Checks">The results of all readiness checks. A node always reports the same checks in the same order.</param>
public sealed record Readiness(ImmutableArray<ReadinessCheck> Checks)
{
    /// <summary>Gets a value that indicates whether all checks pass.</summary>
    public bool IsReady => Checks.All(check => check.Passes);

    /// <summary>Gets the reason for each failed check, as a sentence. The array is empty when the node is ready.</summary>
    public ImmutableArray<string> Faults => [.. Checks.Select(check => check.Reason).OfType<string>()];
}

/// <summary>Describes the result of one readiness check.</summary>
/// <param name="Name">
/// The name of the check: <c>drain</c>, <c>member</c>, <c>lease</c>, <c>links</c>, <c>upstreams</c> or <c>store</c>.
/// </param>
/// <param name="Reason">A sentence that explains why the check fails, or null if the check passes.</param>
public sealed record ReadinessCheck(string Name, string? Reason)
{
    /// <summary>
    /// Gets a sentence about a problem that does not affect readiness. The value is null if there is no such problem, or if the check
    /// fails.
    /// </summary>
    public string? Warning { get; init; }

    /// <summary>Gets a value that indicates whether the check passes.</summary>
    public bool Passes => Reason is null;
}
