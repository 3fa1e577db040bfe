using System.Collections.Immutable;

namespace Mesh.Faults.Scenarios;

/// <summary>The result of running a scenario.</summary>
/// <param name="Scenario">The story.</param>
/// <param name="Promises">What it promised and what was measured.</param>
/// <param name="Took">How long it took.</param>
/// <param name="Folder">The folder with records, histories and logs; null if they were deleted.</param>
internal sealed record ScenarioResult(Scenario Scenario, ImmutableArray<Expectation> Promises, TimeSpan Took, string? Folder)
{
    /// <inheritdoc cref="ScenarioContext.HasThrown"/>
    internal bool HasThrown { get; init; }

    /// <summary>Whether every promise was kept. A scenario without promises proves nothing.</summary>
    internal bool IsGood => !Promises.IsEmpty && Promises.All(promise => promise.IsKept);
}
