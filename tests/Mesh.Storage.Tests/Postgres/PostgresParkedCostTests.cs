using System.Text.Json.Nodes;
using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;
using Npgsql;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>The rows and buffers that the statements for parked messages read.</summary>
[Collection(PostgresTests.Name)]
public sealed class PostgresParkedCostTests(PostgresServer server) : StoreTest(new PostgresTestDatabase(server))
{
    private const int PageSize = 10;

    [StoreFact]
    public async Task Statements_OneFullMailboxAndAnyStatistics_ReadOnlyTheirPage()
    {
        await Beside.QueryAsync("alter table mesh_message set (autovacuum_enabled = off)");
        foreach (var count in new[] { 2_000, 20_000 })
        {
            await Beside.QueryAsync($"""
                truncate mesh_message restart identity;
                insert into mesh_message (service, key, method, body) select 'account', 'a', '', '1' from generate_series(1, 1000);
                {(count > 2_000 ? "analyze mesh_message;" : "")}
                insert into mesh_message (service, key, method, body, parked)
                select 'account', case when n > {count - 100} then 'z' else 'a' end, '', '1', true from generate_series(1, {count}) n
                """);
            await AssertAllAsync(); // without statistics, or with statistics from before the messages were parked
            await Beside.QueryAsync("analyze mesh_message");
            await AssertAllAsync();
        }
    }

    private static double GetMaxRows(JsonNode plan) => (plan["Plans"]?.AsArray() ?? []).Select(child => GetMaxRows(child!))
        .Append(((double)plan["Actual Rows"]! + ((double?)plan["Rows Removed by Filter"] ?? 0)) * (double)plan["Actual Loops"]!)
        .Max();

    private async Task AssertAllAsync()
    {
        foreach (var filter in new ParkedFilter[] { new(null), new("account"), new("account") { Keys = TextRange.Only("z") } })
        {
            var (sql, values) = filter.ToQuery(PageSize);
            await AssertCostAsync(sql, values, maxBuffers: 2 * PageSize);
        }

        foreach (var sql in new[] { PostgresParkedMessages.Read, PostgresParkedMessages.Retry, PostgresParkedMessages.Drop })
        {
            await AssertCostAsync(sql, [$"{{{string.Join(',', Enumerable.Range(2_500, PageSize))}}}"], maxBuffers: 20 * PageSize);
        }
    }

    private async Task AssertCostAsync(string sql, IReadOnlyList<string> values, int maxBuffers)
    {
        await using var connections = new PostgresConnections(((PostgresTestDatabase)Beside).ConnectionString);
        await using var connection = await connections.ConnectAsync(default);
        await using var rolledBack = await connection.BeginTransactionAsync();
        await PostgresMigration.ExecuteAsync(connection, $"prepare statement as {sql}");
        var arguments = values.Count == 0 ? "" : $"('{string.Join("', '", values)}')";
        await using var explain = new NpgsqlCommand($"explain (analyze, buffers, format json) execute statement{arguments}", connection);

        var plan = JsonNode.Parse((string)(await explain.ExecuteScalarAsync())!)![0]!["Plan"]!;

        var buffers = (int)plan["Shared Hit Blocks"]! + (int)plan["Shared Read Blocks"]!;
        Assert.True(GetMaxRows(plan) == PageSize && buffers <= maxBuffers, $"{sql}\n{plan}");
    }
}
