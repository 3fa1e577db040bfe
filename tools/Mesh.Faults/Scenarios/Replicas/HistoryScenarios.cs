using Mesh.Faults.Databases;
using Mesh.Faults.Services;

namespace Mesh.Faults.Scenarios;

/// <summary>Histories of reads and changes through three replicas that answer reads from rows.</summary>
internal static class HistoryScenarios
{
    private const int Replicas = 3;
    private const int OneClusterWithin = 90;

    private static readonly BankFaultKind[] Kinds =
    [
        BankFaultKind.Kill, BankFaultKind.KillBeforeAnswers, BankFaultKind.Freeze, BankFaultKind.LongFreeze, BankFaultKind.CutOff,
        BankFaultKind.DatabaseRestart, BankFaultKind.DatabaseCrash,
    ];

    internal static Scenario[] All { get; } =
    [
        new("83", "histories of reads: kills, freezes, and restarts of the database", Tier.Night, Needs.Postgres, BreakAsync),
        new("83b", "histories of reads: network partitions", Tier.Night, Needs.Postgres | Needs.Network, PartitionAsync),
        new("83c", "histories of reads: a synchronous standby is promoted", Tier.Night, Needs.Postgres, PromoteAsync),
    ];

    private static async Task BreakAsync(ScenarioContext context)
    {
        var lasts = context.For ?? TimeSpan.FromSeconds(context.FullOrShort(300, 0));
        var (stage, relays) = await DefaultReplicas.StartWithRelaysAsync(context, TicketService.Variable);
        var load = await CreateLoadAsync(context, stage.Cluster, answeringReplicas: Replicas);
        await load.RunAsync(() => new BankFaults(context, stage.Cluster, stage.Database, [.. relays], book: null).RunAndPromiseAsync(Kinds, lasts));
    }

    private static async Task PartitionAsync(ScenarioContext context)
    {
        var cluster = (await DefaultReplicas.StartAsync(context, TicketService.Variable)).Cluster;
        context.Supervise(cluster);
        var load = await CreateLoadAsync(context, cluster, answeringReplicas: Replicas);
        await load.RunAsync(async () =>
        {
            await CutAsync([1], [2], seconds: 10);
            await CutAsync([3], [1, 2], context.FullOrShort(60, 30));
        });

        async Task CutAsync(int[] side, int[] other, double seconds)
        {
            await context.Network.CutAsync(side, other);
            await context.DelayAsync(seconds);
            await context.Network.HealAsync();
            context.Promise($"one cluster after a partition of {seconds} s", OneClusterWithin, await cluster.AgreeWithinAsync(OneClusterWithin, cluster.Nodes));
        }
    }

    /// <summary>The standby is away before the promotion, so the primary has commits that wait for the standby, and are then lost.</summary>
    private static async Task PromoteAsync(ScenarioContext context)
    {
        var database = context.DisposeAtEnd(new PostgresPair(context.Folder));
        await database.StartAsync(isSynchronous: true);
        var cluster = DefaultReplicas.Prepare(context, Replicas, _ => database.ConnectionString, TicketService.Variable);
        await Cluster.StartAsync(cluster.Nodes);
        context.Promise("the replicas form a cluster", OneClusterWithin, await cluster.AgreeWithinAsync(OneClusterWithin, cluster.Nodes));
        var load = await CreateLoadAsync(context, cluster, answeringReplicas: 1);
        await load.RunAsync(async () =>
        {
            await database.Standby.StopAsync(isCrash: true);
            await context.DelayAsync(2);

            // A restart makes the waiting commits visible, although the standby does not have them.
            await database.Primary.RestartAsync(isCrash: true);
            await context.DelayAsync(5);
            await database.FailOverAsync(() => Task.CompletedTask);
            await context.DelayAsync(context.FullOrShort(40, 20));
        });
    }

    private static async Task<HistoryLoad> CreateLoadAsync(ScenarioContext context, Cluster cluster, int answeringReplicas)
    {
        var load = new HistoryLoad(context, cluster);
        var took = await ReplicaScenarios.WaitUntilAsync(context, async () => await load.CountAnsweringReplicasAsync() == answeringReplicas);
        context.Promise($"{answeringReplicas} of {Replicas} replicas answer the reads of a key", took is not null, took is null ? "no" : "yes");
        return load;
    }
}
