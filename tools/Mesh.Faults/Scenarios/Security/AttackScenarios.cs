using Mesh.Faults.Attacks;
using Mesh.Faults.Processes;

namespace Mesh.Faults.Scenarios;

/// <summary>
/// Attacks by strangers and by hostile peers on each port of a node in turn, while the other nodes serve their callers.
/// </summary>
internal static class AttackScenarios
{
    private static readonly Attack[] Attacks = [Lengths.All, Replays.All, Floods.Silent, Floods.Brief, Slow.Senders, Slow.Readers, HalfOpen.All];

    internal static Scenario[] All { get; } =
    [
        .. Attacks.Select(attack => new Scenario(
            attack.Row, attack.What, Tier.Attacks, attack.NeedsNetwork ? Needs.Network : Needs.Processes, context => RunAsync(context, attack))),
    ];

    private static async Task RunAsync(ScenarioContext context, Attack attack)
    {
        string[] names = ["node1", "node2", "node3", "node4"];
        var certificates = ClusterCertificates.Make(Path.Combine(context.Folder, "certs"), names);
        var cluster = context.Prepare(names.Length, setUp: (setup, _) => certificates.Apply(setup));
        FaultyNode[] members = [cluster[1], cluster[2], cluster[3]];
        await Cluster.StartAsync(members);
        var formed = await cluster.AgreeWithinAsync(60, members);
        context.Promise("the cluster forms", formed is not null, cluster.Seen);
        var run = new AttackRun(context, cluster, certificates, attack);
        await run.RecordSessionsAsync();
        var load = context.Load(members, 200, "echo,counter", load => load with
        {
            IdempotentPercent = 50,
            Deadline = TimeSpan.FromSeconds(5),
        });
        await run.WarmUpAsync();
        await context.RecordBaselineAsync(cluster);
        var before = await cluster[1].RingAsync();

        await run.RunAsync();

        var history = await load.EndAsync();
        run.Check(history);
        context.Promise("the ring is unchanged", (await cluster[1].RingAsync())?.Digest == before?.Digest, "compared by digest");
        await context.CheckAsync(cluster, history);
    }
}
