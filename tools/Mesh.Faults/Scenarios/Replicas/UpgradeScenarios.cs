using Mesh.Faults.Processes;
using Mesh.Faults.Records;

namespace Mesh.Faults.Scenarios;

/// <summary>Rolling upgrades between two protocol versions of Mesh 2, and upgrades from earlier releases, which need a stop.</summary>
internal static class UpgradeScenarios
{
    internal const string LastReleaseOf1 = "1.9.0";

    internal const double JoinsWithin = 60;

    private const string WithTables2 = "0.9.0"; // the last one that knows version 2 of the stored tables

    /// <summary>The last commit of each release that a scenario upgrades from.</summary>
    private static readonly Dictionary<string, string> Commits = new()
    {
        [WithTables2] = "974192abfcfb855c92c737eaff7434f99d2d990b",
        [LastReleaseOf1] = "647fff49a060a4fcb558b0b50537e9137ea637b2",
    };

    internal static Scenario[] All { get; } =
    [
        new("73", "a rolling upgrade of a bank to the next protocol version, and back", Tier.Night, Needs.Postgres, RollAsync),
        new("84", $"the nodes of a bank on release {LastReleaseOf1} are replaced one by one", Tier.Night, Needs.Postgres, RollFromMesh1Async),
        new("23g", "an upgrade of 7 million stored keys from release 0.9.0, with a stop", Tier.Night, Needs.Postgres,
            context => WithManyKeysAsync(context, lacksIndex: false)),
        new("23h", "an upgrade of 7 million stored keys from release 0.9.0, with a stop, and an index over them is missing", Tier.Night,
            Needs.Postgres, context => WithManyKeysAsync(context, lacksIndex: true)),
    ];

    /// <summary>Builds the fault suite of a release, and returns its file.</summary>
    internal static Task<string> BuildAsync(string release) => OtherBuild.OfCommitAsync(Commits[release]);

    /// <summary>Stops all nodes, and starts them with this build.</summary>
    internal static async Task UpgradeWithStopAsync(ScenarioContext context, Cluster cluster)
    {
        await Task.WhenAll(cluster.Nodes.Select(StopForUpgradeAsync));
        await Cluster.StartAsync(cluster.Nodes);
        context.Promise("the upgraded nodes form a cluster", JoinsWithin, await cluster.AgreeWithinAsync(JoinsWithin, cluster.Nodes));
    }

    private static async Task RollAsync(ScenarioContext context)
    {
        var next = await OtherBuild.WithNextProtocolAsync();
        var database = await ReplicaScenarios.StartDatabaseAsync(context);
        var cluster = await context.StartAsync(3, setUp: (setup, _) => setup.WithStore(database.ConnectionString));
        await new BankLoad(context, cluster, database.AskAsync).RunAsync(async _ =>
        {
            var upgraded = await ReplaceAsync(cluster, next);
            await context.DelayAsync(context.FullOrShort(10, 3));
            var returned = upgraded is null ? null : await ReplaceAsync(cluster, SelfProcess.Assembly);
            context.Promise("each node joins with the next version", JoinsWithin, upgraded?.Max());
            context.Promise("each node rejoins with this version", JoinsWithin, returned?.Max());
            context.ReportFigure(
                "seconds for each node", string.Join(", ", (upgraded ?? []).Concat(returned ?? []).Select(took => $"{took.TotalSeconds:0.0}")));
        });
    }

    /// <summary>An operator rolls as usual. Each new node waits until the last node of Mesh 1.x has stopped.</summary>
    private static async Task RollFromMesh1Async(ScenarioContext context)
    {
        const string Remedy = "docs/releases/2.0.0.md";
        var older = await BuildAsync(LastReleaseOf1);
        var database = await ReplicaScenarios.StartDatabaseAsync(context);
        var cluster = await context.StartAsync(3, setUp: (setup, _) => setup.WithStore(database.ConnectionString) with { Assembly = older });
        await new BankLoad(context, cluster, database.AskAsync) { IsAlwaysAnswered = false }.RunAsync(async _ =>
        {
            foreach (var node in cluster.Nodes[..^1])
            {
                await StopForUpgradeAsync(node);
                await node.StartAsync();
                var logged = await ReplicaScenarios.WaitUntilAsync(
                    context, async () => (await File.ReadAllTextAsync(node.OutputPath)).Contains(Remedy, StringComparison.Ordinal));
                context.Promise($"{node.Name} logs the remedy", JoinsWithin, logged);
            }

            context.Promise("the upgraded majority forms no cluster", await cluster.AgreeWithinAsync(10, cluster.Nodes[..^1]) is null, cluster.Seen);
            await StopForUpgradeAsync(cluster.Nodes[^1]);
            await cluster.Nodes[^1].StartAsync();
            context.Promise("the upgraded nodes form a cluster", JoinsWithin, await cluster.AgreeWithinAsync(JoinsWithin, cluster.Nodes));
            await context.DelayAsync(context.FullOrShort(10, 3));
        });
    }

    /// <summary>The first upgraded node changes the tables.</summary>
    private static async Task WithManyKeysAsync(ScenarioContext context, bool lacksIndex)
    {
        const string Version1 = "drop index mesh_state_due; update mesh_schema set version = 1; select 1";
        var older = await BuildAsync(WithTables2);
        var database = await ReplicaScenarios.StartDatabaseAsync(context);
        var cluster = await context.StartAsync(3, setUp: (setup, _) => setup.WithStore(database.ConnectionString) with { Assembly = older });
        for (var million = 0; million < context.FullOrShort(7, 1); million++)
        {
            await database.FillAsync($"""
                insert into mesh_state (service, key, claim, version, state, wake)
                select 'cart', '{million}-' || n, n, 1, json_build_object('cents', n), case n % 10 when 0 then '2099-01-01'::timestamptz end
                  from generate_series(1, 1000000) as n
                """);
        }

        await database.FillAsync(lacksIndex ? Version1 : "select 1");
        await new BankLoad(context, cluster, database.AskAsync) { KeepsLedgers = false, IsAlwaysAnswered = false }.RunAsync(async _ =>
        {
            await UpgradeWithStopAsync(context, cluster);
            await context.DelayAsync(context.FullOrShort(10, 3));
        });
    }

    /// <exception cref="InvalidOperationException">The node does not exit.</exception>
    private static async Task StopForUpgradeAsync(FaultyNode node)
    {
        node.Terminate();
        if (!await node.EndsWithinAsync(TimeSpan.FromSeconds(JoinsWithin)))
        {
            throw new InvalidOperationException($"{node.Name} does not exit after SIGTERM.");
        }

        node.Assembly = SelfProcess.Assembly;
    }

    /// <summary>Replaces the nodes one after the other, each when all are one cluster again.</summary>
    /// <returns>How long each took; null if one did not end or join.</returns>
    internal static async Task<IReadOnlyList<TimeSpan>?> ReplaceAsync(Cluster cluster, string assembly)
    {
        var took = new List<TimeSpan>();
        foreach (var node in cluster.Nodes)
        {
            var began = Monotonic.Now;
            node.Terminate();
            if (!await node.EndsWithinAsync(TimeSpan.FromSeconds(30)))
            {
                return null;
            }

            node.Assembly = assembly;
            await node.StartAsync();
            if (await cluster.AgreeWithinAsync(JoinsWithin, cluster.Nodes) is null)
            {
                return null;
            }

            took.Add(Monotonic.Duration(Monotonic.Now - began));
        }

        return took;
    }
}
