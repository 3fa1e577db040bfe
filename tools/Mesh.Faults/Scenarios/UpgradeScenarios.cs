using Mesh.Faults.Databases;
using Mesh.Faults.Processes;
using Mesh.Faults.Records;

namespace Mesh.Faults.Scenarios;

/// <summary>Nodes of an earlier release that are replaced by this version one after the other, and go back to the earlier one.</summary>
internal static class UpgradeScenarios
{
    private const string FirstRelease = "d54f6493f2fcbc573d6641cbcf1cfd8af27b3d8e"; // 0.1.0
    private const string WithTables2 = "974192abfcfb855c92c737eaff7434f99d2d990b"; // 0.9.0, the last one that knows version 2 of the stored tables
    private const string PreviousRelease = "6be350febbc2885fa8856489003e2c6e73a9b407"; // 0.10.0
    private const double JoinsWithin = 60;

    internal static Scenario[] All { get; } =
    [
        new("23e", "an upgrade from release 0.1.0 node by node, and back", Tier.Night, Needs.Processes, FromFirstAsync),
        new("23f", "an upgrade from release 0.9.0 node by node, and back, of a bank", Tier.Night, Needs.Postgres, context => WithBankAsync(context, WithTables2)),
        new("23i", "an upgrade from release 0.10.0 node by node, and back, of a bank", Tier.Night, Needs.Postgres, context => WithBankAsync(context, PreviousRelease)),
        new("23g", "an upgrade of 7 million stored keys from release 0.9.0", Tier.Night, Needs.Postgres, context => WithManyKeysAsync(context, lacksIndex: false)),
        new("23h", "an upgrade of 7 million stored keys from release 0.9.0, and an index over them is missing", Tier.Night, Needs.Postgres, context => WithManyKeysAsync(context, lacksIndex: true)),
    ];

    private static async Task FromFirstAsync(ScenarioContext context)
    {
        var older = await OtherBuild.OfCommitAsync(FirstRelease);
        var cluster = await context.StartAsync(3, setUp: (setup, _) => setup with { Assembly = older });
        var load = context.Load(cluster.Nodes, context.FullOrShort(500, 200), "echo,effect,counter", load => load with
        {
            IdempotentPercent = 50,
            Deadline = TimeSpan.FromSeconds(5),
        });
        await context.RecordBaselineAsync(cluster);

        var began = Monotonic.Now;
        await ReplaceAndReturnAsync(context, cluster, older);
        await context.DelayAsync(3);

        var history = await load.EndAsync();
        context.PromiseNoneFailed(history);
        context.ReportFigure("slowest", history.Slowest(began));
        await context.CheckAsync(cluster, history);
    }

    /// <summary>
    /// Accounts keep their state and messages in the database, where both versions read what the other has written. They have no reminders, which
    /// send money in this version's bank only.
    /// </summary>
    private static async Task WithBankAsync(ScenarioContext context, string release)
    {
        var older = await OtherBuild.OfCommitAsync(release);
        var database = context.DisposeAtEnd(new PostgresServer(Path.Combine(context.Folder, "postgres.log")));
        await database.StartAsync();
        var cluster = await context.StartAsync(3, setUp: (setup, _) => setup.WithStore(database.ConnectionString) with { Assembly = older });
        await new BankLoad(context, cluster, database.AskAsync).RunAsync(_ => ReplaceAndReturnAsync(context, cluster, older));
    }

    /// <summary>The first node with new tables changes them, while the others and their callers go on.</summary>
    private static async Task WithManyKeysAsync(ScenarioContext context, bool lacksIndex)
    {
        const string Version1 = "drop index mesh_state_due; update mesh_schema set version = 1; select 1";
        var older = await OtherBuild.OfCommitAsync(WithTables2);
        var database = context.DisposeAtEnd(new PostgresServer(Path.Combine(context.Folder, "postgres.log")));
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
        await new BankLoad(context, cluster, database.AskAsync).RunAsync(_ => ReplaceAndReturnAsync(context, cluster, older));
    }

    private static async Task ReplaceAndReturnAsync(ScenarioContext context, Cluster cluster, string older)
    {
        var upgraded = await ReplaceAsync(cluster, SelfProcess.Assembly);
        await context.DelayAsync(context.FullOrShort(10, 3));
        var returned = upgraded is null ? null : await ReplaceAsync(cluster, older);
        context.Promise("each node joins with this version", JoinsWithin, upgraded?.Max());
        context.Promise("and with the earlier one again", JoinsWithin, returned?.Max());
        context.ReportFigure("seconds for each node", string.Join(", ", (upgraded ?? []).Concat(returned ?? []).Select(took => $"{took.TotalSeconds:0.0}")));
    }

    /// <summary>Replaces the nodes one after the other, each when all are one cluster again.</summary>
    /// <returns>How long each took; null if one did not end or join.</returns>
    private static async Task<IReadOnlyList<TimeSpan>?> ReplaceAsync(Cluster cluster, string assembly)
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
