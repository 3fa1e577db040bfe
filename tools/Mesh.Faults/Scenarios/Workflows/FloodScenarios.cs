namespace Mesh.Faults.Scenarios;

/// <summary>One tenant floods a limit with jobs, while a quiet tenant starts a few jobs each second.</summary>
internal static class FloodScenarios
{
    internal static Scenario[] All { get; } =
    [
        new("64", "a tenant floods a limit by calls", Tier.Night, Needs.Postgres, context => FloodRun.RunAsync(context, usesMessages: false)),
        new("64b", "a tenant floods a limit by messages", Tier.Night, Needs.Postgres, context => FloodRun.RunAsync(context, usesMessages: true)),
    ];
}
