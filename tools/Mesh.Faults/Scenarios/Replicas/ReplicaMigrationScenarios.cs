using Mesh.Faults.Processes;

namespace Mesh.Faults.Scenarios;

/// <summary>Moves a cluster with seeds to replica mode under load, by the steps in <c>docs/operations/replicas.md</c>.</summary>
internal static class ReplicaMigrationScenarios
{
    private const int SeedNodes = 3;
    private const int Replicas = 2;
    private const int JoinsWithin = 60;

    internal static Scenario[] All { get; } =
    [
        new("53", "a bank moves from seeds to replica mode and to the next protocol version", Tier.Night, Needs.Postgres, MigrateAsync),
    ];

    private static async Task MigrateAsync(ScenarioContext context)
    {
        var next = await OtherBuild.WithNextProtocolAsync();
        var database = await ReplicaScenarios.StartDatabaseAsync(context);
        var cluster = context.Prepare(SeedNodes + Replicas, setUp: (setup, number) => number <= SeedNodes
            ? setup.WithStore(database.ConnectionString)
            : setup.AsReplica().WithStore(database.ConnectionString) with { Assembly = next });
        FaultyNode[] withSeeds = [.. cluster.Nodes[..SeedNodes]];
        FaultyNode[] replicas = [.. cluster.Nodes[SeedNodes..]];
        await Cluster.StartAsync(withSeeds);
        context.Promise("the nodes with seeds form their cluster", JoinsWithin, await cluster.AgreeWithinAsync(JoinsWithin, withSeeds));

        // Five nodes run at once. The usual load would saturate two processors, and a node would take a minute to start.
        var load = new BankLoad(context, cluster, database.AskAsync)
        {
            Pause = TimeSpan.FromSeconds(1),
            RemindEvery = 10,
            RemindingAccounts = 200,
            IsAlwaysAnswered = false,
            KeepsLedgers = false,
        };
        await load.RunAsync(async _ =>
        {
            // Step 1: a rolling upgrade that adds the setting, and keeps the seeds.
            foreach (var node in withSeeds)
            {
                await StopAsync(node);
                node.Assembly = next;
                node.SetVariable(NodeSetup.ClusterVariable, database.ConnectionString);
                await node.StartAsync();
                context.Promise($"{node.Name} rejoins with the setting", JoinsWithin, await cluster.AgreeWithinAsync(JoinsWithin, withSeeds));
            }

            // Step 2: the replicas start, and both clusters serve.
            await Cluster.StartAsync(replicas);
            context.Promise("the replicas form their cluster", JoinsWithin, await cluster.AgreeWithinAsync(JoinsWithin, replicas));
            await context.DelayAsync(context.FullOrShort(30, 10));

            // Step 3: the nodes with seeds stop.
            await Task.WhenAll(withSeeds.Select(StopAsync));
            await context.DelayAsync(context.FullOrShort(20, 10));
        });
    }

    private static async Task StopAsync(FaultyNode node)
    {
        node.Terminate();
        await node.EndsWithinAsync(TimeSpan.FromSeconds(30));
    }
}
