using System.Collections.Immutable;

namespace Mesh.Faults.Scenarios;

/// <summary>A safeguard, and the scenario that must fail without it: a check that can't fail proves nothing.</summary>
/// <param name="Safeguard">The safeguard that is switched off.</param>
/// <param name="Row">The row of the scenario.</param>
/// <param name="Promise">The promise that must be broken, whatever happens to the others.</param>
internal sealed record SafeguardProof(string Safeguard, string Row, string Promise)
{
    internal static ImmutableArray<SafeguardProof> All { get; } =
    [
        new("claim", "45", BankLoad.Shown),
        new("compare", "52b", BankLoad.Shown),
        new("confirmed-reads", "47", BankLoad.Shown),
        new("dedup", "44", "each request runs once"),
        new("drain", "2", LeaveScenarios.Finishes),
        new("forming", "21", "all nodes agree on the ring again, with no separate cluster ≤ 15 s"),
        new("ids", "48b", BankLoad.InOrder),
        new("lease", "13c", "the resumed node starts no strict request"),
        new("listed", "52j", ReplicaScenarios.StagingStaysApart),
        new("order", "45", BankLoad.InOrder),
        new("order", "51", NewsLoad.InOrder),
        new("release", "43", Figures.OnTwoNodes),
        new("replies", "45", BankLoad.Once),
        new("stand-in", "52l", "longest wait of a caller ≤ 3 s"),
        new("suspicion", "13b", "0 failed requests"),
        new("table-guard", "60b", TableScenarios.RowsMatchState),
        new("table-once", "60c", TableScenarios.RowsMatchState),
        new("transaction", "45", BankLoad.InOrder),
        new("version", "45", BankLoad.InOrder),
    ];

    /// <summary>Whether a run without the safeguard broke the promise.</summary>
    internal bool IsShownBy(ScenarioResult result) =>
        result.Promises.Any(promise => promise.What == Promise && !promise.IsKept);
}
