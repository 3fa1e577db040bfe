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
            MemoryScenarios.All, PauseScenarios.All, BootstrapScenarios.All, UpgradeScenarios.All,
            ContractScenarios.All, HandlerScenarios.All, AttackScenarios.All, CertificateScenarios.All, JoinScenarios.All, RetryScenarios.All,
            LongScenarios.All, BankScenarios.All, CartScenarios.All, PausedMachineScenarios.All, DatabaseScenarios.All,
            AlertScenarios.All, NewsScenarios.All, ReplicaScenarios.All, ReplicaMigrationScenarios.All, ApplicationScenarios.All,
            IndexScenarios.All, WorkflowScenarios.All, TableScenarios.All, BacklogScenarios.All, DueWorkflowScenarios.All,
            TakeScenarios.All, FloodScenarios.All, CulpritScenarios.All, HangScenarios.All, ConnectionScenarios.All,
            PausedWorkScenarios.All, ScheduleScenarios.All, OverloadScenarios.All, OwnerScenarios.All, ScaleScenarios.All, SoakScenarios.All,
            StandAsideScenarios.All, JobScenarios.All, HistoryScenarios.All, RouteScenarios.All, AnnouncementScenarios.All, SingletonScenarios.All,
        }
            .SelectMany(scenarios => scenarios)
            .OrderBy(scenario => int.Parse(scenario.Row.TrimEnd([.. "abcdefghijklmnopqrstuvwxyz"]), null))
            .ThenBy(scenario => scenario.Row, StringComparer.Ordinal),
    ];

    /// <summary>Finds scenarios by row, or by <c>all</c>, <c>change</c>, <c>night</c>, <c>attacks</c> or <c>short</c>.</summary>
    /// <exception cref="ArgumentException">A word matches no scenario.</exception>
    internal static ImmutableArray<Scenario> Find(IReadOnlyCollection<string> words) =>
        FaultOf(words) is { } fault ? throw new ArgumentException(fault) : [.. words.SelectMany(Named).Distinct()];

    /// <summary>Names the first word that matches no scenario; null if there is none.</summary>
    internal static string? FaultOf(IEnumerable<string> words) => words.FirstOrDefault(word => !Named(word).Any()) is { } unknown
        ? $"\"{unknown}\" is not a scenario. Use all, change, night, attacks, short, or a row from list."
        : null;

    private static IEnumerable<Scenario> Named(string word) => All.Where(scenario => word switch
    {
        "all" => true,
        "change" => scenario.Tier == Tier.Change,
        "night" => scenario.Tier == Tier.Night,
        "attacks" => scenario.Tier == Tier.Attacks,
        "short" => scenario.IsShort,
        _ => scenario.Row == word,
    });
}
