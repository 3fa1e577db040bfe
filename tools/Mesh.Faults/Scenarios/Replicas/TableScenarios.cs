using System.Collections.Concurrent;
using System.Collections.Immutable;
using Mesh.Faults.Databases;
using Mesh.Faults.Services;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>
/// Methods that change their state, write a row of the application's table and send a message, while nodes, connections and the database
/// fail. Afterward, each acknowledged number must be in the state and in the table once, for both the sender and the receiver.
/// </summary>
internal static class TableScenarios
{
    internal const string RowsMatchState = "the rows match the state";

    private const int Nodes = 3;
    private const int Keys = 60;
    private const int Callers = 12;

    /// <summary>A part of the key's state, which only the last batch contains. The SQL of a prepared batch is not sent.</summary>
    private const string LastBatch = "\"all\":[";

    private const string InState = """
        select service, key, number::int from mesh_state,
            json_array_elements_text(state->'all') as number where service in ('journal', 'mirror')
        """;

    private const string InRows = "select service, key, number from app.lines";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    internal static Scenario[] All { get; } =
    [
        Create("60", "table writes: nodes are killed before and after their commits", KillAsync),
        Create("60b", "table writes: a frozen node loses its claims, and its commits arrive late", FreezeAsync),
        Create("60c", "table writes: connections are cut before and during the last batch", CutAsync),
        Create("60d", "replica mode: table writes while PostgreSQL restarts and crashes", RestartAsync, isReplicaMode: true),
    ];

    private static Scenario Create(string row, string fault, Func<Stage, Task> disturb, bool isReplicaMode = false) =>
        new(row, fault, Tier.Night, Needs.Postgres, context =>
        {
            context.IsReplicaMode = isReplicaMode;
            return RunAsync(context, disturb);
        });

    private static async Task KillAsync(Stage stage)
    {
        var (context, cluster, _, relays) = stage;

        // The last batches arrive after the node has died.
        await HoldLastBatchAsync(context, relays[0]);
        await context.KillAsync(cluster[1]);
        relays[0].Release();
        await cluster[1].StartAsync();
        context.Promise("the killed node joins again", 90, await cluster.AgreeWithinAsync(90, cluster.Nodes));

        // The node dies with open transactions.
        await HoldLastBatchAsync(context, relays[1]);
        await context.KillAsync(cluster[2]);
        relays[1].CutAll();
        relays[1].Release();
        await cluster[2].StartAsync(); // a message that was running in both kills waits for this node
    }

    /// <summary>The other nodes must take the keys over while the transactions of the frozen node are still open.</summary>
    private static async Task FreezeAsync(Stage stage)
    {
        const string Blocked =
            "select count(*) from pg_stat_activity where wait_event_type = 'Lock' and query_start < now() - interval '1 s'";
        const string Rejections = "Mesh rolls back";
        var (context, cluster, database, relays) = stage;
        context.Supervise(cluster);
        await HoldLastBatchAsync(context, relays[0]);
        var freeze = context.FreezeAsync(cluster[1], 8);
        await context.DelayAsync(7);
        var blocked = await database.AskAsync(Blocked);
        relays[0].Release();
        await freeze;

        context.Promise("no statement waits for a lock of the frozen node", blocked == 0, $"{blocked}");
        context.Promise("all nodes form one cluster again", 90, await cluster.AgreeWithinAsync(90, cluster.Nodes));
        var rejected = File.ReadLines(Path.Combine(context.Folder, "postgres.log"))
            .Count(line => line.Contains("ERROR", StringComparison.Ordinal) && line.Contains(Rejections, StringComparison.Ordinal));
        context.Promise("the guard rejects late commits", rejected > 0, $"{rejected}");
    }

    private static async Task CutAsync(Stage stage)
    {
        var (context, _, _, relays) = stage;

        // After the statement of EF Core, after that of ADO.NET, and after the commit but before its answer.
        foreach (var text in new[] { "INSERT INTO app.lines", "insert into app.lines", LastBatch })
        {
            await Task.WhenAll(relays.Select(relay => relay.CutAfterAsync(text))).WaitAsync(context.Patience);
            await context.DelayAsync(1);
        }

        // The node has sent the last batch, and it never arrives.
        foreach (var relay in relays)
        {
            await HoldLastBatchAsync(context, relay);
            relay.CutAll();
            relay.Release();
        }
    }

    private static async Task RestartAsync(Stage stage)
    {
        var (context, _, database, relays) = stage;
        foreach (var isCrash in new[] { false, true })
        {
            await HoldLastBatchAsync(context, relays[0]);
            await database.RestartAsync(isCrash);
            relays[0].Release();
        }
    }

    private static async Task HoldLastBatchAsync(ScenarioContext context, DatabaseRelay relay)
    {
        relay.HoldRequestsWith(LastBatch);
        while (!relay.IsHolding)
        {
            await context.DelayAsync(0.02);
        }

        await context.DelayAsync(0.5); // further transactions reach the same point
    }

    private static async Task RunAsync(ScenarioContext context, Func<Stage, Task> disturb)
    {
        var database = await ReplicaScenarios.StartDatabaseAsync(context);
        await database.FillAsync(JournalServices.Schema);

        // Only the application's connections pass the relays. Their search path does not contain Mesh's tables.
        ImmutableArray<DatabaseRelay> relays =
            [.. Enumerable.Range(0, Nodes).Select(_ => context.DisposeAtEnd(new DatabaseRelay(context.OwnAddress.Host, database.Socket)))];
        var cluster = await context.StartAsync(Nodes, setUp: (setup, number) => (setup with
        {
            Variables = setup.Variables.SetItem(
                JournalServices.Variable, $"{relays[number - 1].ConnectionString};Search Path=app;Maximum Pool Size=8"),
        }).WithStore(database.ConnectionString));

        using var caller = new RepeatingCaller(cluster.Nodes.Select(node => node.Address.Gateway));
        var results = new ConcurrentDictionary<int, CallResult>();
        var lastNumber = 0;
        await Parallel.ForAsync(0, Keys, async (key, _) => await AddAsync(key));
        var callers = context.DisposeAtEnd(new ClosedLoop(Callers, Pause, (random, _) => AddAsync(random.Next(Keys))));
        callers.Start(context.Seed);
        await disturb(new(context, cluster, database, relays));
        await context.DelayAsync(2);
        await callers.EndAsync();

        const string Waiting = "select count(*) from mesh_message";
        context.Promise("all messages take effect", 60, await Mailboxes.SettleAsync(context, database.AskAsync, Waiting, 60));
        await PromiseAgreementAsync(context, database, results);

        async Task AddAsync(int key)
        {
            var number = Interlocked.Increment(ref lastNumber);
            results[number] =
                await caller.CallAsync(new("journal", $"j{key}", "add", new { number }) { Id = $"add-{number}", Turn = number });
        }
    }

    private static async Task PromiseAgreementAsync(
        ScenarioContext context, ScenarioDatabase database, ConcurrentDictionary<int, CallResult> results)
    {
        var unanswered = results.Values.Count(result => !result.IsReplied);
        context.Promise("each call is answered", unanswered == 0, $"{results.Count - unanswered} of {results.Count}");
        await PromiseEqualAsync(RowsMatchState, InRows, InState);
        await PromiseEqualAsync(
            "each acknowledged call has one row",
            "select number from app.lines where service = 'journal'",
            $"select generate_series(1, {results.Count})");
        await PromiseEqualAsync(
            "each message has one row",
            "select key, number from app.lines where service = 'mirror'",
            "select key, number from app.lines where service = 'journal'");

        async Task PromiseEqualAsync(string promise, string actual, string expected)
        {
            var surplus = await database.AskAsync($"select count(*) from ({actual} except all {expected}) as difference");
            var missing = await database.AskAsync($"select count(*) from ({expected} except all {actual}) as difference");
            context.Promise(promise, surplus == 0 && missing == 0, $"{surplus} surplus, {missing} missing");
        }
    }

    private sealed record Stage(ScenarioContext Context, Cluster Cluster, ScenarioDatabase Database, ImmutableArray<DatabaseRelay> Relays);
}
