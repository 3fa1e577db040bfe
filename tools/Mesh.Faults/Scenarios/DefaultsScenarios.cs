using Mesh.Faults.Processes;
using Mesh.Faults.Services;

namespace Mesh.Faults.Scenarios;

/// <summary>Replicas of release 1.8.1 adopt the level of defaults as the manual says, and go back, while they carry a load.</summary>
internal static class DefaultsScenarios
{
    private const string Release = "1.8.1";
    private const string Level = nameof(MeshDefaults.V1_9);

    internal static Scenario[] All { get; } =
    [
        new("77", $"replica mode: an upgrade from release {Release}, a rise of the level of defaults, and back", Tier.Night, Needs.Postgres, RunAsync),
    ];

    private static async Task RunAsync(ScenarioContext context)
    {
        var older = await UpgradeScenarios.BuildAsync(Release);
        var database = await ReplicaScenarios.StartDatabaseAsync(context);
        context.IsReplicaMode = true;
        context.ExtendTimeLimit(TimeSpan.FromMinutes(10));
        var cluster = await context.StartAsync(3, setUp: (setup, _) => (setup with
        {
            Assembly = older,
            Variables = setup.Variables.SetItem(BacklogServices.Variable, context.Folder).SetItem(StoredCounterServices.Variable, "on"),
        }).WithStore(database.ConnectionString));

        using var counters = new StoredCounterLoad(context, cluster.Nodes) { SendsWork = true, CallsPerSecond = 10, RepeatsCalls = true };
        await new BankLoad(context, cluster, database.AskAsync) { Pause = TimeSpan.FromMilliseconds(400), RemindEvery = 5 }
            .RunAsync(_ => counters.RunDuringAsync(DeployInTurnAsync(context, cluster, older)));
        await counters.CheckAsync();
        context.Promise("no stored call gets an error", counters.Errors.Count == 0, $"{counters.Errors.Values.Sum()} did");
        await OwnerScenarios.CheckWorkAsync(context, new(context, database, cluster), counters.WorkCount);
    }

    private static async Task DeployInTurnAsync(ScenarioContext context, Cluster cluster, string older)
    {
        (string Name, string Assembly, string Level)[] deployments =
        [
            ("this version", SelfProcess.Assembly, ""),
            ("the level", SelfProcess.Assembly, Level),
            ("no level", SelfProcess.Assembly, ""),
            ($"release {Release}", older, ""),
        ];
        foreach (var (name, assembly, level) in deployments)
        {
            foreach (var node in cluster.Nodes)
            {
                node.SetVariable(NodeSetup.DefaultsVariable, level);
            }

            var took = await UpgradeScenarios.ReplaceAsync(cluster, assembly);
            context.Promise($"each node restarts with {name}", UpgradeScenarios.JoinsWithin, took?.Max());
            await context.DelayAsync(context.FullOrShort(10, 3));
        }

        var raised = cluster.Nodes.Count(node => File.ReadAllText(node.OutputPath).Contains($"Level of defaults: {Level}", StringComparison.Ordinal));
        context.Promise("each node has logged the level", raised == cluster.Nodes.Length, $"{raised} nodes");
    }
}
