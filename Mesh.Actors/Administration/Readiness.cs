using System.Collections.Immutable;

namespace Mesh;

/// <summary>Whether a node accepts requests at this moment.</summary>
/// <param name="Checks">The results of all checks; always the same checks in the same order.</param>
public sealed record Readiness(ImmutableArray<ReadinessCheck> Checks)
{
    /// <summary>True when all checks pass.</summary>
    public bool IsReady => Checks.All(check => check.Passes);

    /// <summary>The reason of each failed check, as a sentence; empty when ready.</summary>
    public ImmutableArray<string> Faults => [.. Checks.Select(check => check.Reason).OfType<string>()];
}

/// <summary>The result of checking one condition for accepting requests.</summary>
/// <param name="Name"><c>drain</c>, <c>member</c>, <c>lease</c>, <c>links</c>, <c>upstreams</c> or <c>store</c>.</param>
/// <param name="Reason">Why the check fails, as a sentence: what was found, and what is expected. Null when it passes.</param>
public sealed record ReadinessCheck(string Name, string? Reason)
{
    /// <summary>A problem that does not make the node unready, as a sentence. Null if all is well, or if the check fails.</summary>
    public string? Warning { get; init; }

    /// <summary>Whether the check passes.</summary>
    public bool Passes => Reason is null;
}
