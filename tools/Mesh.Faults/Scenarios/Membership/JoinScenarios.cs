using Mesh.Faults.Processes;
using Mesh.Faults.Records;
using Mesh.Faults.Services;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>Nodes that join, and keys that move to them.</summary>
internal static class JoinScenarios
{
    internal static Scenario[] All { get; } =
    [
        new("43", "a fourth node joins under load, strict counters", Tier.Change, Needs.Processes, JoinsAsync) { IsShort = true },
        new("43b", "a fourth node joins, and is frozen half of the time", Tier.Change, Needs.Processes, SlowNewcomerAsync),
    ];

    /// <summary>
    /// Usually a key's former owner has released it long before anyone asks the new node for it. Here the ledgers can't release
    /// their keys until the new node has been asked, so that the two could overlap.
    /// </summary>
    private static async Task JoinsAsync(ScenarioContext context)
    {
        var shut = Path.Combine(context.Folder, "shut");
        var cluster = context.Prepare(4, setUp: (setup, _) => setup with { Variables = setup.Variables.SetItem(Store.Variable, shut) });
        await Cluster.StartAsync(cluster.Nodes.Take(3));
        var formed = await cluster.AgreeWithinAsync(60, [.. cluster.Nodes.Take(3)]);
        var load = context.Load(cluster.Nodes.Take(3), context.FullOrShort(2_000, 500), "counter", load => load with
        {
            IdempotentPercent = 50,

            // Requests for keys that move wait until the new node has its links. The short form runs builds that compile code on
            // first use.
            Deadline = TimeSpan.FromSeconds(context.FullOrShort(5, 15)),
        });
        await context.RecordBaselineAsync(cluster);

        var before = await AskLedgersAsync(cluster[1], 1);
        await File.WriteAllTextAsync(shut, "");
        await cluster[4].StartAsync();
        var joined = await cluster.AgreeWithinAsync(40, cluster.Nodes);
        var held = await AskLedgersAsync(cluster[4], 2);
        File.Delete(shut);
        var after = await AskLedgersAsync(cluster[4], 3);
        await context.DelayAsync(3);
        var moved = ScenarioContext.Executions(cluster).Count(run => run.Node == cluster[4].Name);

        var history = await load.EndAsync();
        context.Promise("the cluster forms", formed is not null, cluster.Seen);
        context.Promise("the new node joins", joined is not null, joined is { } took ? $"{took.TotalSeconds:0.0} s" : cluster.Seen);
        context.Promise("keys move to the new node", moved > 0, $"{moved / 2} requests ran on the new node");
        context.PromiseNoneFailed(history);
        var (early, waited) = (held.Count(one => one.Node == cluster[4].Name && one.IsReplied), held.Count(one => !one.IsReplied));
        context.Promise(
            "requests wait for keys that the previous owner still holds",
            early == 0 && waited > 0,
            $"{waited} of {EachKey.Count} keys waited, {early} did not");
        var served = before.Concat(after).Count(one => one.IsReplied);
        context.Promise(
            "each key is served before and after the handover", served == 2 * EachKey.Count, $"{served} of {2 * EachKey.Count}");
        context.PromiseStrict(await context.CheckAsync(cluster, history));
    }

    /// <summary>
    /// Asks for each ledger once, and again while the node has no lease: a busy machine may delay the lease for a moment.
    /// </summary>
    private static async Task<RequestRecord[]> AskLedgersAsync(FaultyNode through, int round)
    {
        RequestRecord[] answers;
        do
        {
            answers = await EachKey.AskAsync(through, "ledger", round);
        }
        while (answers.Any(one => one.Reason == "no-lease"));
        return answers;
    }

    private static async Task SlowNewcomerAsync(ScenarioContext context)
    {
        const double Half = 0.05;
        var cluster = context.Prepare(4);
        await Cluster.StartAsync(cluster.Nodes.Take(3));
        var formed = await cluster.AgreeWithinAsync(60, [.. cluster.Nodes.Take(3)]);
        var load = context.Load(cluster.Nodes.Take(3), context.FullOrShort(1_000, 300), "echo");
        await context.RecordBaselineAsync(cluster);

        await cluster[4].StartAsync();
        await cluster.AgreeWithinAsync(40, cluster.Nodes);
        var joined = Monotonic.Now;
        for (var round = 0; round < 100; round++)
        {
            await context.FreezeAsync(cluster[4], Half);
            await context.DelayAsync(Half);
        }

        var history = await load.EndAsync();
        context.Promise("the cluster forms", formed is not null, cluster.Seen);
        context.PromiseNoneFailed(history);
        context.ReportFigure("slowest request", history.Slowest(joined));
        await context.CheckAsync(cluster, history);
    }
}
