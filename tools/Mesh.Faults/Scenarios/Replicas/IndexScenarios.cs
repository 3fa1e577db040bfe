using System.Collections.Concurrent;
using System.Text.Json;
using Mesh.Faults.Bank;
using Mesh.Faults.Processes;
using Mesh.Faults.Records;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>An index is added to a service that has many keys, while nodes without the index still change them.</summary>
internal static class IndexScenarios
{
    private const int IdleKeys = 1_000_000;
    private const int IdleKeysPerBalance = 1_000;

    /// <summary>The node that joined last is still compiling its code and taking over its keys during these transfers.</summary>
    private const int WarmUpTransfers = 100;

    internal static Scenario[] All { get; } =
    [
        new("56", "an index is added to a million keys during a rolling upgrade, and a rollback follows", Tier.Night, Needs.Postgres, AddIndexAsync),
    ];

    private static async Task AddIndexAsync(ScenarioContext context)
    {
        var (older, newer) = (await OtherBuild.WithoutIndexAsync(), await OtherBuild.WithNextProtocolAsync());
        context.ExtendTimeLimit(TimeSpan.Zero); // the two builds can take half of the limit
        var database = await ReplicaScenarios.StartDatabaseAsync(context);
        var cluster = await context.StartAsync(3, setUp: (setup, _) => setup.WithStore(database.ConnectionString) with { Assembly = older });

        // The idle keys surround the active accounts, so that the scan passes those in the middle. Each balance from -1 to -1,000 has 1,000 keys.
        await database.FillAsync($"""
            insert into mesh_state (service, key, claim, version, state)
            select 'account', case when n <= {IdleKeys / 2} then '0-' else 'z-' end || n, n, 1, json_build_object('cents', -1 - n % {IdleKeys / IdleKeysPerBalance})
              from generate_series(1, {IdleKeys}) as n
            """);
        var queries = new QueryWatch(context.Http, cluster);

        // The usual load would saturate two processors, so a transfer would wait for other transfers and not for the index.
        var load = new BankLoad(context, cluster, database.AskAsync) { Pause = TimeSpan.FromSeconds(1), KeepsLedgers = false };
        await load.RunAsync(async book =>
        {
            var asking = context.DisposeAtEnd(new ClosedLoop(1, TimeSpan.FromMilliseconds(500), queries.AskAsync));
            asking.Start(context.Seed);
            var began = Monotonic.Now;
            context.Promise("each node joins with the index", 60, (await UpgradeScenarios.ReplaceAsync(cluster, newer))?.Max());
            await PromiseWritersAsync(context, book, queries);
            context.ReportFigure("from the first replacement to the first result", Monotonic.Duration(Monotonic.Now - began));

            // While one node is rolled back, each result must still be right. Afterward, only the keys that it has changed are indexed again.
            await ReplaceFirstAsync(cluster, older);
            await context.DelayAsync(10);
            await ReplaceFirstAsync(cluster, newer);
            var before = queries.Answered;
            context.Promise("queries are answered again after a rollback", 10, await ReplicaScenarios.WaitUntilAsync(context, () => Task.FromResult(queries.Answered > before)));
            await asking.EndAsync();
        });

        context.Promise(
            "no query returns a partial or stale result",
            queries.Errors.IsEmpty && queries.Refused > 0,
            queries.Errors.FirstOrDefault() ?? $"{queries.Answered} answered, {queries.Refused} refused as not ready");
    }

    /// <summary>Measures transfers while no node restarts, until the index is complete.</summary>
    private static async Task PromiseWritersAsync(ScenarioContext context, BankBook book, QueryWatch queries)
    {
        var (random, waits) = (new Random(context.Seed), new List<TimeSpan>());
        while (queries.Answered == 0)
        {
            var began = Monotonic.Now;
            await book.PayAsync(random, $"during-{waits.Count}");
            waits.Add(Monotonic.Duration(Monotonic.Now - began));
            await context.DelayAsync(0.05);
        }

        context.Promise("the index is still being built after the upgrade", waits.Count > WarmUpTransfers, $"{waits.Count} further transfers");
        context.Promise("longest wait of a transfer just after the last join", 5, waits.Take(WarmUpTransfers).DefaultIfEmpty().Max());
        context.Promise("longest wait of a transfer during the index build", 2, waits.Skip(WarmUpTransfers).DefaultIfEmpty().Max());
    }

    private static async Task ReplaceFirstAsync(Cluster cluster, string assembly)
    {
        cluster[1].Terminate();
        await cluster[1].EndsWithinAsync(TimeSpan.FromSeconds(30));
        cluster[1].Assembly = assembly;
        await cluster[1].StartAsync();
        await cluster.AgreeWithinAsync(60, cluster.Nodes);
    }

    /// <summary>Sends queries whose results are known to any node.</summary>
    private sealed class QueryWatch(HttpClient http, Cluster cluster)
    {
        private readonly ConcurrentQueue<string> _errors = [];

        public int Answered { get; private set; }

        public int Refused { get; private set; }

        public ConcurrentQueue<string> Errors => _errors;

        public async Task AskAsync(Random random, string id)
        {
            var gateway = cluster.Nodes[random.Next(cluster.Nodes.Length)].Address.Gateway;
            var expected = IdleKeysPerBalance + BankBook.AllKeys.Length;
            if (await TryQueryAsync(gateway, new { where = AtLeast(-1), count = true }) is { } count && count.GetProperty("count").GetInt64() != expected)
            {
                _errors.Enqueue($"a query counted {count}, but {expected} keys match");
            }

            if (await TryQueryAsync(gateway, new { where = AtLeast(0), limit = 1_000 }) is { } page)
            {
                Answered++;
                LedgerAuditor.FindDisorder(page.Deserialize<QueryPage>(JsonSerializerOptions.Web)!).ToList().ForEach(_errors.Enqueue);
            }
        }

        private static object[] AtLeast(int cents) => [new { member = "cents", op = "ge", value = cents }];

        /// <summary>Returns null if the node is restarting, lacks the index, or refuses the query.</summary>
        private async Task<JsonElement?> TryQueryAsync(Uri gateway, object query)
        {
            try
            {
                using var response = await http.PostAsJsonAsync(new Uri(gateway, "/v1/queries/account"), query);
                var body = await response.Content.ReadAsStringAsync();
                Refused += body.Contains("index-not-ready", StringComparison.Ordinal) ? 1 : 0;
                return response.IsSuccessStatusCode ? JsonElement.Parse(body) : null;
            }
            catch (Exception exception) when (HttpFaults.IsUnanswered(exception))
            {
                return null;
            }
        }
    }
}
