using System.Collections.Immutable;

namespace Mesh.Faults.Scenarios;

/// <summary>All scenarios, in the order of their rows.</summary>
internal static class ScenarioCatalog
{
    internal static ImmutableArray<Scenario> All { get; } =
    [
        .. new[]
        {
            CrashScenarios.All, LeaveScenarios.All, NetworkScenarios.All, LatencyScenarios.All, MachineScenarios.All,
            MemoryScenarios.All, PauseScenarios.All, BootstrapScenarios.All, VersionScenarios.All, UpgradeScenarios.All,
            ContractScenarios.All, HandlerScenarios.All, AttackScenarios.All, CertificateScenarios.All, JoinScenarios.All, RetryScenarios.All,
            LongScenarios.All, BankScenarios.All, CartScenarios.All, PausedMachineScenarios.All, DatabaseScenarios.All,
            AlertScenarios.All, NewsScenarios.All,
        }
            .SelectMany(scenarios => scenarios)
            .OrderBy(scenario => int.Parse(scenario.Row.TrimEnd([.. "abcdefghijklmnopqrstuvwxyz"]), null))
            .ThenBy(scenario => scenario.Row, StringComparer.Ordinal),
    ];

    /// <summary>Finds scenarios by row, or by <c>all</c>, <c>change</c>, <c>night</c>, <c>attacks</c> or <c>short</c>.</summary>
    /// <exception cref="ArgumentException">A word matches no scenario.</exception>
    internal static ImmutableArray<Scenario> Find(IEnumerable<string> words) =>
        [.. words.SelectMany(word => Named(word)).Distinct()];

    private static ImmutableArray<Scenario> Named(string word)
    {
        var named = word switch
        {
            "all" => All,
            "change" => [.. All.Where(scenario => scenario.Tier == Tier.Change)],
            "night" => [.. All.Where(scenario => scenario.Tier == Tier.Night)],
            "attacks" => [.. All.Where(scenario => scenario.Tier == Tier.Attacks)],
            "short" => [.. All.Where(scenario => scenario.IsShort)],
            _ => [.. All.Where(scenario => scenario.Row == word)],
        };
        return named.IsEmpty
            ? throw new ArgumentException($"\"{word}\" is no story; wanted all, change, night, attacks, short or a row: see list.")
            : named;
    }
}
