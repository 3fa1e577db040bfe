namespace Mesh.Faults.Scenarios;

/// <summary>Two network partitions of 8 s, 5 s apart. TCP's retransmissions miss the gap, so connections can be silent for 28 s.</summary>
internal static class RepeatedPartitionScenarios
{
    private const Needs Requirements = Needs.Postgres | Needs.Network;

    internal static Scenario[] All { get; } =
    [
        new("52n", "replica mode: two short partitions between two nodes", Tier.Night, Requirements, context => RunAsync(context, [2])),
        new("52o", "replica mode: two short partitions isolate a node", Tier.Night, Requirements, context => RunAsync(context, [2, 3])),
    ];

    private static async Task RunAsync(ScenarioContext context, int[] cutFromFirst)
    {
        context.IsReplicaMode = true;
        var database = await ReplicaScenarios.StartDatabaseAsync(context);
        var cluster = await context.StartAsync(3, setUp: (setup, _) => setup.WithStore(database.ConnectionString));
        var supervisor = context.Supervise(cluster);
        await new BankLoad(context, cluster, database.AskAsync) { RemindEvery = 10, IsAlwaysAnswered = false }.RunAsync(async _ =>
        {
            for (var partition = 0; partition < 2; partition++)
            {
                await context.DelayAsync(5);
                await context.Network.CutAsync([1], cutFromFirst);
                await context.DelayAsync(8);
                await context.Network.HealAsync();
            }

            await context.DelayAsync(30); // longer than the cluster postpones a removal
            context.Promise("no node exits", supervisor.Ended.Count == 0, $"{supervisor.Ended.Count} exits");
            context.Promise("one cluster after the repair", 15, await cluster.AgreeWithinAsync(30, cluster.Nodes));
        });
    }
}
