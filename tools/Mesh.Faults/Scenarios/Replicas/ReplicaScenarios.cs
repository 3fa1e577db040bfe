using Mesh.Faults.Databases;
using Mesh.Faults.Processes;
using Mesh.Faults.Records;

namespace Mesh.Faults.Scenarios;

/// <summary>The bank in replica mode, where nodes have no seeds and find each other in the database.</summary>
internal static class ReplicaScenarios
{
    /// <summary>The promise that fails if nodes trust certificates that have no row.</summary>
    internal const string StagingStaysApart = "staging forms its own cluster ≤ 25 s";

    private const int RemindEvery = 10;
    private const int OneClusterWithin = 45;

    internal static Scenario[] All { get; } =
    [
        InReplicaMode("52", BankScenarios.All, "45"),
        InReplicaMode("52b", PausedMachineScenarios.All, "47"),
        new("52c", "replica mode: a network partition between the only two nodes", Tier.Night, Needs.Postgres | Needs.Network, PartitionTwoAsync),
        new("52d", "replica mode: two of three nodes cannot reach each other", Tier.Night, Needs.Postgres | Needs.Network, PartitionPairAsync),
        new("52e", "replica mode: nodes that have never reached each other", Tier.Night, Needs.Postgres | Needs.Network, NeverConnectedAsync),
        InReplicaMode("52f", DatabaseScenarios.All, "48"),
        InReplicaMode("52g", DatabaseScenarios.All, "48b"),
        InReplicaMode("52h", DatabaseScenarios.All, "49"),
        new("52i", "replica mode: a node is killed during a long outage of the database", Tier.Night, Needs.Postgres, LongOutageAsync),
        new("52j", "replica mode: staging starts on a copy of the database", Tier.Night, Needs.Postgres, StagingAsync),
        new("52k", "replica mode: all nodes but one are killed, then all, then all stop", Tier.Night, Needs.Postgres, MassKillAsync),
        InReplicaMode("52l", CartScenarios.All, "46"),
        InReplicaMode("52m", BankScenarios.All, "45b"),
        InReplicaMode("73b", UpgradeScenarios.All, "73"),
        InReplicaMode("84b", UpgradeScenarios.All, "84"),
        .. RepeatedPartitionScenarios.All,
    ];

    /// <summary>Starts a database that lasts as long as the scenario.</summary>
    internal static async Task<ScenarioDatabase> StartDatabaseAsync(ScenarioContext context, string name = "postgres")
    {
        var database = context.DisposeAtEnd(new ScenarioDatabase(Path.Combine(context.Folder, $"{name}.log")));
        await database.StartAsync();
        return database;
    }

    private static Scenario InReplicaMode(string row, Scenario[] scenarios, string rowWithSeeds)
    {
        var original = scenarios.Single(scenario => scenario.Row == rowWithSeeds);
        return new(row, $"replica mode: {original.Fault}", Tier.Night, original.Needs, context =>
        {
            context.IsReplicaMode = true;
            return original.Run(context);
        });
    }

    private static async Task<(ScenarioDatabase Database, Cluster Cluster)> StartAsync(ScenarioContext context, int nodes)
    {
        context.IsReplicaMode = true;
        var database = await StartDatabaseAsync(context);
        return (database, await context.StartAsync(nodes, setUp: (setup, _) => setup.WithStore(database.ConnectionString)));
    }

    /// <summary>A request can fail when two clusters keep taking its key from each other. Its caller then repeats it.</summary>
    private static BankLoad CreateLoad(ScenarioContext context, Cluster cluster, ScenarioDatabase database) =>
        new(context, cluster, database.AskAsync) { RemindEvery = RemindEvery, IsAlwaysAnswered = false };

    private static async Task PartitionTwoAsync(ScenarioContext context)
    {
        var (database, cluster) = await StartAsync(context, nodes: 2);
        var supervisor = context.Supervise(cluster);
        await CreateLoad(context, cluster, database).RunAsync(async _ =>
        {
            await context.DelayAsync(3);
            await context.Network.CutAsync([1], [2]);
            context.Promise("one node exits", 55, await WaitUntilAsync(context, () => Task.FromResult(supervisor.Ended.Count > 0)));
            await PromiseSeparateClustersAsync(context, cluster);
            context.Promise("the other node keeps running", supervisor.Ended.Count == 1, string.Join(", ", supervisor.Ended) + " exited");
            await HealAsync(context, cluster);
        });
    }

    private static async Task PartitionPairAsync(ScenarioContext context)
    {
        var (database, cluster) = await StartAsync(context, nodes: 3);
        var supervisor = context.Supervise(cluster);
        await CreateLoad(context, cluster, database).RunAsync(async _ =>
        {
            await context.DelayAsync(3);
            await context.Network.CutAsync([1], [2]);
            await context.DelayAsync(context.FullOrShort(80, 50));
            await HealAsync(context, cluster);
            context.Promise("the third node keeps running", !supervisor.Ended.Contains(cluster[3].Name), $"exits: {string.Join(", ", supervisor.Ended)}");
        });
    }

    private static async Task NeverConnectedAsync(ScenarioContext context)
    {
        context.IsReplicaMode = true;
        var database = await StartDatabaseAsync(context);
        var cluster = context.Prepare(2, setUp: (setup, _) => setup.WithStore(database.ConnectionString));
        await context.Network.CutAsync([1], [2]);
        await Cluster.StartAsync(cluster.Nodes);
        var supervisor = context.Supervise(cluster);
        await PromiseSeparateClustersAsync(context, cluster);
        await CreateLoad(context, cluster, database).RunAsync(async _ =>
        {
            await context.DelayAsync(context.FullOrShort(60, 20));
            context.Promise("no node exits meanwhile", supervisor.Ended.Count == 0, $"{supervisor.Ended.Count} exits");
            await HealAsync(context, cluster);
        });
    }

    private static async Task LongOutageAsync(ScenarioContext context)
    {
        var (database, cluster) = await StartAsync(context, nodes: 3);
        var supervisor = context.Supervise(cluster);
        await CreateLoad(context, cluster, database).RunAsync(async _ =>
        {
            await context.DelayAsync(3);
            await database.StopAsync(isCrash: true);
            await context.DelayAsync(5);
            await context.KillAsync(cluster[1]);
            await context.DelayAsync(65); // all rows are then old enough to be deleted
            var isAnswered = await cluster[2].AnswersAllAsync(20);
            context.Promise("stateless services answer during the outage", isAnswered, isAnswered ? "yes" : "no");
            await database.StartAsync();
            context.Promise("one cluster again", OneClusterWithin, await cluster.AgreeWithinAsync(2 * OneClusterWithin, cluster.Nodes));
            context.Promise("only the killed node restarts", supervisor.Ended.Count == 1, string.Join(", ", supervisor.Ended));
        });
    }

    private static async Task StagingAsync(ScenarioContext context)
    {
        var (database, cluster) = await StartAsync(context, nodes: 2);
        var copy = context.DisposeAtEnd(new ScenarioDatabase(Path.Combine(context.Folder, "copy.log")));
        var staging = context.Prepare(3, setUp: (setup, _) => setup.WithStore(copy.ConnectionString));
        await new BankLoad(context, cluster, database.AskAsync) { RemindEvery = RemindEvery }.RunAsync(async _ =>
        {
            await copy.FollowAsync(database);
            await copy.PromoteAsync();
            await staging[3].StartAsync();
            await WaitUntilAsync(context, staging[3].IsLiveAsync); // beside the load, the start of a process can take most of the limit
            context.Promise("staging forms its own cluster", 25, await staging.AgreeWithinAsync(30, [staging[3]]));
            await context.DelayAsync(context.FullOrShort(30, 10));
            context.Promise("production has only its own nodes", 1, await cluster.AgreeWithinAsync(1, cluster.Nodes));
            await staging[3].KillAsync();
        });
    }

    private static async Task MassKillAsync(ScenarioContext context)
    {
        var (database, cluster) = await StartAsync(context, nodes: context.FullOrShort(6, 4));
        var survivor = cluster.Nodes[^1]; // not the leader, which has the lowest address
        await CreateLoad(context, cluster, database).RunAsync(async _ =>
        {
            await context.DelayAsync(3);
            await Task.WhenAll(cluster.But(survivor).Select(context.KillAsync));
            context.Promise("the survivor removes the others", 25, await cluster.AgreeWithinAsync(60, [survivor]));

            await context.KillAsync(survivor);
            await cluster[1].StartAsync();
            context.Promise("after a kill of all, a node at another address is ready", 15, await cluster.AgreeWithinAsync(60, [cluster[1]]));
            await context.DelayAsync(RemindEvery);
        });

        cluster[1].Terminate();
        await cluster[1].EndsWithinAsync(TimeSpan.FromSeconds(30));
        await database.AskAsync("delete from mesh_node where seen < now() - interval '10 s' returning 1"); // as a running node does within a minute
        await cluster[2].StartAsync();
        context.Promise("after a clean stop, the first node is ready", 5, await cluster.AgreeWithinAsync(60, [cluster[2]]));
    }

    private static async Task PromiseSeparateClustersAsync(ScenarioContext context, Cluster cluster)
    {
        var took = await WaitUntilAsync(context, async () => (await Task.WhenAll(cluster.Nodes.Select(ReportsOtherClusterAsync))).All(does => does));
        context.Promise("each node is ready, and reports the other cluster", 40, took);

        static async Task<bool> ReportsOtherClusterAsync(FaultyNode node) =>
            (await node.GetJsonAsync("/health/ready"))?.GetRawText().Contains("more than one cluster", StringComparison.Ordinal) == true;
    }

    private static async Task HealAsync(ScenarioContext context, Cluster cluster)
    {
        await context.Network.HealAsync();
        context.Promise("one cluster after the repair", OneClusterWithin, await cluster.AgreeWithinAsync(2 * OneClusterWithin, cluster.Nodes));
    }

    /// <summary>Returns how long it took until a condition held; null if it did not hold within a minute.</summary>
    internal static async Task<TimeSpan?> WaitUntilAsync(ScenarioContext context, Func<Task<bool>> holds)
    {
        var began = Monotonic.Now;
        while (!await holds())
        {
            if (Monotonic.Duration(Monotonic.Now - began) > TimeSpan.FromMinutes(1))
            {
                return null;
            }

            await context.DelayAsync(0.2);
        }

        return Monotonic.Duration(Monotonic.Now - began);
    }
}
