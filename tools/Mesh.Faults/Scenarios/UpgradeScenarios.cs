using Mesh.Faults.Databases;
using Mesh.Faults.Processes;
using Mesh.Faults.Records;

namespace Mesh.Faults.Scenarios;

/// <summary>Nodes of an earlier release that are replaced by this version one after the other, and go back to the earlier one.</summary>
internal static class UpgradeScenarios
{
    /// <summary>The last build whose packages said 1.5.0. It has many changes since that release, and is therefore named by its commit.</summary>
    internal const string LastBuildOf15 = "35dfcca5";

    internal const double JoinsWithin = 60;

    private const string WithTables2 = "0.9.0"; // the last one that knows version 2 of the stored tables

    /// <summary>The last commit of each release.</summary>
    private static readonly Dictionary<string, string> Commits = new()
    {
        ["0.1.0"] = "d54f6493f2fcbc573d6641cbcf1cfd8af27b3d8e",
        ["0.3.0"] = "297393cb86560c9e601c2804d55d066949a8c0f1",
        ["0.4.0"] = "19b50894c0721f2d5c8d2bcc62967f0357a4ae08",
        ["0.5.0"] = "fd2d4951c8c63918499ec534d76353ba340c3cfd",
        ["0.6.0"] = "4307ade87c8ff703afee28c90007681a7cdb4ab1",
        ["0.7.0"] = "7134490ccbc5a06c522ad26b84f3850eef803ce7",
        ["0.8.0"] = "5f152cca408fec6121eb784c44e0236fc62821d3",
        ["0.9.0"] = "974192abfcfb855c92c737eaff7434f99d2d990b",
        ["0.10.0"] = "6be350febbc2885fa8856489003e2c6e73a9b407",
        ["0.11.0"] = "d32bbbb1d7259dd704a20ebfaf34bc378ab1d797",
        ["1.0.0"] = "f8fcd60f6ffc698dd7ce52df7b48f718abb002c7",
        ["1.1.0"] = "c82f4a685c0b9805354f77540ded2fbf0d697bdd",
        ["1.2.0"] = "57524c6b4c895f138499d8db76272692e70b715b",
        ["1.2.1"] = "ad075d9b7bc97fbfd3b589d08b8a3798d84a4a3e",
        ["1.2.2"] = "95d1f9baea4af821585a001621a0d637508283a2",
        ["1.3.0"] = "169841cfb018a34a8b3541db31b6b5d48ecbe034",
        ["1.4.0"] = "528ab85b1abd76cdb954e5f76f379877ad873b7c",
        ["1.5.0"] = "2aa5ac1edfe5a21e6c8760fcf620e0b75d0e2723",
        [LastBuildOf15] = "35dfcca55e461b97688015c6df7bdb186292e51b",
        ["1.6.0"] = "8fc40efe4381d0507b01a8a1b25b650dab9ddc49",
        ["1.7.0"] = "88bf743c4763d857f8b7b7c131b8b917bc2285ef",
        ["1.8.0"] = "5483eae76520d21d2bf0220ad248bfa039bb60de",
        ["1.8.1"] = "302aede6a11cd6a00d1bc16138d460516350a822",
    };

    internal static Scenario[] All { get; } =
    [
        new("23e", "an upgrade from release 0.1.0 node by node, and back", Tier.Night, Needs.Processes, FromFirstAsync),
        OfBank("23f", WithTables2),
        OfBank("23i", "0.10.0"),
        OfBank("23j", "0.11.0"),
        OfBank("23q", "1.0.0"),
        OfBank("23r", "1.1.0"),
        OfBank("23s", "1.2.0"),
        OfBank("23t", "1.2.1"),
        OfBank("23u", "1.2.2"),
        OfBank("23v", "1.3.0"),
        OfBank("23w", "1.4.0"),
        OfBank("23x", "1.5.0"),
        OfBank("23y", LastBuildOf15),
        OfBank("23z", "1.6.0"),
        OfBank("73", "1.7.0"),
        OfUpstreams("23k", "0.3.0"),
        OfUpstreams("23l", "0.4.0"),
        OfUpstreams("23m", "0.5.0"),
        new("23n", "an upgrade from release 0.6.0 node by node, with stored state", Tier.Night, Needs.Postgres, WithVaultsAsync),
        OfBank("23o", "0.7.0"),
        OfBank("23p", "0.8.0"),
        new("23g", "an upgrade of 7 million stored keys from release 0.9.0", Tier.Night, Needs.Postgres,
            context => WithManyKeysAsync(context, lacksIndex: false)),
        new("23h", "an upgrade of 7 million stored keys from release 0.9.0, and an index over them is missing", Tier.Night, Needs.Postgres,
            context => WithManyKeysAsync(context, lacksIndex: true)),
    ];

    private static Scenario OfBank(string row, string release) => new(
        row, $"an upgrade from release {release} node by node, and back, of a bank", Tier.Night, Needs.Postgres,
        context => WithBankAsync(context, release));

    private static Scenario OfUpstreams(string row, string release) => new(
        row, $"an upgrade from release {release} node by node, with stored upstreams", Tier.Night, Needs.Processes,
        context => WithUpstreamsAsync(context, release));

    /// <summary>Builds the fault suite of a release, and returns its file.</summary>
    internal static Task<string> BuildAsync(string release, bool withBacklogServices = false) =>
        OtherBuild.OfCommitAsync(Commits[release], withBacklogServices);

    private static async Task FromFirstAsync(ScenarioContext context)
    {
        var older = await BuildAsync("0.1.0");
        var cluster = await context.StartAsync(3, setUp: (setup, _) => setup with { Assembly = older });
        var load = StartLoad(context, cluster);
        await context.RecordBaselineAsync(cluster);

        var began = Monotonic.Now;
        await ReplaceAndReturnAsync(context, cluster, older);
        await context.DelayAsync(3);

        var history = await load.EndAsync();
        context.PromiseNoneFailed(history);
        context.ReportFigure("slowest request", history.Slowest(began));
        await context.CheckAsync(cluster, history);
    }

    /// <summary>Before 0.6.0 nodes store nothing but the upstreams that were given to the API.</summary>
    private static async Task WithUpstreamsAsync(ScenarioContext context, string release)
    {
        var older = await BuildAsync(release);
        var cluster = await context.StartAsync(3, setUp: (setup, number) => setup with
        {
            Assembly = older,
            Variables = setup.Variables.SetItem("MESH_HTTP_STORE", Path.Combine(context.Folder, $"upstreams{number}")),
        });
        var upstreams = new StoredUpstreams(context, cluster);
        await upstreams.RegisterAsync();
        var load = StartLoad(context, cluster);
        await context.DelayAsync(3);

        var began = Monotonic.Now;
        await UpgradeAsync(context, cluster);
        var history = await load.EndAsync();
        context.PromiseNoneFailed(history);
        context.ReportFigure("slowest request", history.Slowest(began));
        await context.CheckAsync(cluster, history);

        await RestartAllAsync(context, cluster);
        await upstreams.CheckAsync();
    }

    /// <summary>0.6.0 has state in version 1 of the tables, and neither messages nor reminders: so it has no bank.</summary>
    private static async Task WithVaultsAsync(ScenarioContext context)
    {
        var older = await BuildAsync("0.6.0");
        var database = context.DisposeAtEnd(new ScenarioDatabase(Path.Combine(context.Folder, "postgres.log")));
        await database.StartAsync();
        var cluster = await context.StartAsync(
            3, setUp: (setup, _) => setup.WithStore(database.ConnectionString) with { Assembly = older });
        using var vaults = new VaultLoad(context, cluster);
        await vaults.RunAsync(() => UpgradeAsync(context, cluster));

        await RestartAllAsync(context, cluster);
        await vaults.CheckAsync();
    }

    /// <summary>
    /// Accounts keep their state and messages in the database, where both versions read what the other has written. They have no reminders, which
    /// send money in this version's bank only.
    /// </summary>
    private static async Task WithBankAsync(ScenarioContext context, string release)
    {
        var older = await BuildAsync(release);
        var database = context.DisposeAtEnd(new ScenarioDatabase(Path.Combine(context.Folder, "postgres.log")));
        await database.StartAsync();
        var cluster = await context.StartAsync(3, setUp: (setup, _) => setup.WithStore(database.ConnectionString) with { Assembly = older });
        await new BankLoad(context, cluster, database.AskAsync) { KeepsLedgers = false }.RunAsync(_ => ReplaceAndReturnAsync(context, cluster, older));
    }

    /// <summary>The first node with new tables changes them, while the others and their callers go on.</summary>
    private static async Task WithManyKeysAsync(ScenarioContext context, bool lacksIndex)
    {
        const string Version1 = "drop index mesh_state_due; update mesh_schema set version = 1; select 1";
        var older = await BuildAsync(WithTables2);
        var database = context.DisposeAtEnd(new ScenarioDatabase(Path.Combine(context.Folder, "postgres.log")));
        await database.StartAsync();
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
        await new BankLoad(context, cluster, database.AskAsync) { KeepsLedgers = false }.RunAsync(_ => ReplaceAndReturnAsync(context, cluster, older));
    }

    private static LoadProcess StartLoad(ScenarioContext context, Cluster cluster) =>
        context.Load(cluster.Nodes, context.FullOrShort(500, 200), "echo,effect,counter", load => load with
        {
            IdempotentPercent = 50,
            Deadline = TimeSpan.FromSeconds(5),
        });

    private static async Task UpgradeAsync(ScenarioContext context, Cluster cluster)
    {
        var upgraded = await ReplaceAsync(cluster, SelfProcess.Assembly);
        await context.DelayAsync(context.FullOrShort(10, 3));
        context.Promise("each node joins with this version", JoinsWithin, upgraded?.Max());
    }

    /// <summary>Kills all nodes at once and starts them again, so that what they know afterwards was on a disk.</summary>
    private static async Task RestartAllAsync(ScenarioContext context, Cluster cluster)
    {
        await Task.WhenAll(cluster.Running.Select(context.KillAsync));
        await Cluster.StartAsync(cluster.Nodes);
        context.Promise("all nodes restart after a kill", JoinsWithin, await cluster.AgreeWithinAsync(JoinsWithin, cluster.Nodes));
    }

    private static async Task ReplaceAndReturnAsync(ScenarioContext context, Cluster cluster, string older)
    {
        var upgraded = await ReplaceAsync(cluster, SelfProcess.Assembly);
        await context.DelayAsync(context.FullOrShort(10, 3));
        var returned = upgraded is null ? null : await ReplaceAsync(cluster, older);
        context.Promise("each node joins with this version", JoinsWithin, upgraded?.Max());
        context.Promise("each node rejoins with the earlier version", JoinsWithin, returned?.Max());
        context.ReportFigure("seconds for each node", string.Join(", ", (upgraded ?? []).Concat(returned ?? []).Select(took => $"{took.TotalSeconds:0.0}")));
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
