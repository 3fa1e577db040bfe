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
        new("53", "a bank moves from release 1.2.2 with seeds to replica mode", Tier.Night, Needs.Postgres, MigrateAsync),
    ];

    private static async Task MigrateAsync(ScenarioContext context)
    {
        var release = await UpgradeScenarios.BuildAsync("1.2.2");
        var database = await ReplicaScenarios.StartDatabaseAsync(context);
        var cluster = context.Prepare(SeedNodes + Replicas, setUp: (setup, number) => number <= SeedNodes
            ? setup.WithStore(database.ConnectionString) with { Assembly = release }
            : setup.AsReplica().WithStore(database.ConnectionString));
        FaultyNode[] withSeeds = [.. cluster.Nodes[..SeedNodes]];
        FaultyNode[] replicas = [.. cluster.Nodes[SeedNodes..]];
        await Cluster.StartAsync(withSeeds);
        context.Promise("release 1.2.2 forms its cluster", JoinsWithin, await cluster.AgreeWithinAsync(JoinsWithin, withSeeds));

        // Five nodes run at once. With a reminder in every account, two processors are saturated, and a node takes a minute to start.
        var load = new BankLoad(context, cluster, database.AskAsync)
        {
            RemindEvery = 10,
            RemindingAccounts = 200,
            IsAlwaysAnswered = false,
            KeepsLedgers = false,
        };
        await load.RunAsync(async _ =>
        {
            await replicas[0].StartAsync();
            var warnedAfter = await ReplicaScenarios.WaitUntilAsync(
                context, async () => (await File.ReadAllTextAsync(replicas[0].OutputPath)).Contains("1.2.2 or earlier", StringComparison.Ordinal));
            var readyAfter = await cluster.AgreeWithinAsync(10, [replicas[0]]);
            context.Promise("a replica that starts too early says why it does not serve", warnedAfter is not null && readyAfter is null, cluster.Seen);
            await StopAsync(replicas[0]);

            // Step 1: a rolling upgrade that adds the setting, and keeps the seeds.
            foreach (var node in withSeeds)
            {
                await StopAsync(node);
                node.Assembly = SelfProcess.Assembly;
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
