using System.Text.RegularExpressions;
using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;
using Npgsql;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>How PostgreSQL finds what it is asked for, however few rows the tables had when it was asked first.</summary>
[Collection(PostgresTests.Name)]
public sealed partial class PostgresPlanTests : StoreTest
{
    private const string Updates = "text[], integer[], integer[], timestamptz[], timestamptz[], boolean[], json[], json[]";

    private readonly PostgresTestDatabase _database;

    public PostgresPlanTests(PostgresServer server)
        : this(new PostgresTestDatabase(server))
    {
    }

    private PostgresPlanTests(PostgresTestDatabase database)
        : base(database) => _database = database;

    [StoreFact]
    public async Task EachStatementSearchesTheIndexThatWasMadeForIt()
    {
        const string Replies = "mesh_reply_3_id_idx mesh_reply_4_id_idx mesh_reply_5_id_idx";
        const string Period = "Seq Scan on mesh_schema"; // it has one row
        const string Addresses = "Tid Scan on mesh_message( \\w+)? Tid Scan on mesh_message \\w+";
        const string One = "text, text, bigint, bigint, integer, json, json, timestamptz, uuid, bigint, bytea";
        var states = One.Replace(",", "[],", StringComparison.Ordinal) + "[]";
        var before = 0;
        foreach (var rows in new[] { 0, 1, 3, 20000 })
        {
            var added = $"generate_series({before + 1}, {rows}) as n";
            before = rows;
            await Beside.QueryAsync($"""
                insert into mesh_state (service, key, claim, wake) select 's' || n % 5, n, 0, now() + n * interval '1s' from {added};
                insert into mesh_reply (id, slot, digest, answer) select md5(random()::text)::uuid, 3 + n % 3, 0, '' from {added};
                insert into mesh_message (service, key, method, args, kind, state, name, due, lease_until)
                select 's' || n % 5, n % 100, '', '1', case when n % 11 < 5 then 'job' else 'message' end,
                       (array['queued', 'queued', 'new', 'running', 'failed', 'scheduled', 'retrying'])[1 + n % 7], case when n % 13 = 0 then n end,
                       case when n % 7 > 4 then now() + n * interval '1s' end, case when n % 7 = 3 then now() end from {added};
                analyze mesh_state; analyze mesh_reply; analyze mesh_message
                """);

            await AssertAsync("mesh_state_pkey", PostgresStatements.Read, "text, text");
            await AssertAsync("mesh_state_pkey", PostgresRowReads.ReadOne, "text, text");
            await AssertAsync("mesh_state_pkey", PostgresRowReads.ReadMany, "text[], text[]");
            await AssertAsync($"{Period} {Replies} mesh_state_pkey", PostgresStatements.Commit(CommitGroup.One), One);
            await AssertAsync($"{Period} {Replies} mesh_state_pkey", PostgresStatements.Commit(CommitGroup.States), states);
            await AssertAsync(
                $"{Period} mesh_answer_pkey mesh_message_pkey {Replies} mesh_state_pkey",
                PostgresStatements.Commit(CommitGroup.WithMessages),
                $"{states}, bigint[], bigint[], uuid[], bigint[], bigint[], uuid[], bigint[], text[], text[], text[], text[], json[], uuid[], json[]");
            await AssertAsync(
                $"{Period} {Period} mesh_schema_1 mesh_answer_pkey {Replies} mesh_state_pkey",
                PostgresStatements.Commit(CommitGroup.States | CommitGroup.WithMoreReplies),
                $"{states}, bigint[], uuid[], bigint[], bytea[], boolean[], bigint[], uuid[]");
            await AssertAsync(
                "mesh_message_pkey mesh_state_pkey",
                PostgresStatements.Commit(CommitGroup.OnlyConsumes),
                "text, text, bigint, bigint, integer, json, json, timestamptz, bigint, uuid");
            await AssertAsync(
                "mesh_message_pkey mesh_state_pkey",
                PostgresStatements.Commit(CommitGroup.OnlyConsumes | CommitGroup.States),
                "text[], text[], bigint[], bigint[], integer[], json[], json[], timestamptz[], bigint[], bigint[], uuid[]");
            await AssertAsync($"mesh_answer_pkey {Replies}", PostgresStatements.FindReplyIds, "uuid[]");
            await AssertAsync(
                $"{Addresses} mesh_message_aside mesh_message_ready",
                PostgresMailboxes.Take,
                "text[], text[], timestamptz, bigint[], boolean[]");
            await AssertAsync(
                $"{Addresses} mesh_message_aside mesh_message_ready mesh_state_pkey",
                PostgresMailboxes.TakeIfClaimed,
                "text[], text[], timestamptz, bigint[], boolean[], bigint[]");
            await AssertAsync("mesh_message_pkey", PostgresMailboxes.Update, $"bigint, uuid, text, text, {Updates}");
            await AssertAsync("mesh_message_aside mesh_message_new mesh_message_ready", PostgresMailboxes.Count, "text, text, bigint");
            await AssertAsync(
                "mesh_message_aside mesh_message_new mesh_message_pkey mesh_message_ready",
                PostgresMailboxes.ListMail,
                "text, text, text[], bigint, boolean");
            await AssertAsync("mesh_message_aside( mesh_message_failed)?", PostgresMailboxes.FindPostponed, "text, text, timestamptz");
            await AssertAsync("mesh_message_ready", PostgresMailboxes.FindMail, "text, text");
            await AssertAsync("mesh_message_pkey", PostgresMailboxes.FindNewestMail, "text, bigint");
            await AssertAsync("mesh_answer_pkey mesh_message_pkey mesh_origin_pkey", PostgresReplies.RemoveAnswers, "uuid");
            await AssertAsync("mesh_message_aside mesh_message_ready mesh_origin_pkey mesh_state_pkey", PostgresReplies.RemoveReminders, "uuid");
            await AssertAsync("mesh_message_due mesh_state_due", PostgresMailboxes.FindDue, "text, timestamptz, text, timestamptz");
            await AssertAsync("mesh_message_ready", PostgresMailboxes.FindServicesWithMail, "text[]");
            await AssertAsync(
                "mesh_message_due mesh_message_leased mesh_message_new mesh_state_due",
                PostgresMailboxes.FindServicesWithDueWork,
                "text[], timestamptz, timestamptz");
            await AssertJobStatementsAsync();
        }
    }

    private async Task AssertJobStatementsAsync()
    {
        const string Take = "text, bigint, timestamptz, bigint[]";
        await AssertAsync("mesh_message_due mesh_message_job mesh_message_new", PostgresJobs.FindFree, "text[], timestamptz");
        await AssertAsync("mesh_message_job mesh_message_new mesh_message_pkey", PostgresJobs.TakeReady, $"{Take}, bigint");
        await AssertAsync("mesh_message_due mesh_message_new mesh_message_pkey", PostgresJobs.TakeDue, $"{Take}, timestamptz, timestamptz");
        await AssertAsync("mesh_message_pkey", PostgresJobs.Move, $"bigint[], uuid[], timestamptz[], {Updates}");
        await AssertAsync("mesh_message_leased mesh_message_pkey", PostgresJobs.Rescue, "text, timestamptz, bigint[], bigint");
        await AssertAsync("mesh_message_name mesh_message_pkey", PostgresJobs.Yield, "text, text, text, bigint, uuid, timestamptz");
        await AssertAsync("mesh_message_ready", PostgresMailboxes.FindMailWithoutJobs, "text, text");
        await AssertAsync("mesh_message_due mesh_state_due", PostgresMailboxes.FindDueWithoutJobs, "text, timestamptz, text, timestamptz");
        await AssertAsync("mesh_message_new", PostgresAdmissions.FindNew, "text, text");
        await AssertAsync(
            "mesh_message_aside mesh_message_name mesh_message_new mesh_message_pkey mesh_message_ready",
            PostgresAdmissions.List,
            "text[], text[], timestamptz[]");
        await AssertAsync("mesh_message_pkey", PostgresAdmissions.Admit, $"bigint[], text[], text[], bigint[], uuid[], text[], boolean[], {Updates}");
    }

    [GeneratedRegex(@"(?<scan>\w+ Scan)(?: Backward)?(?: using (?<index>\w+))? on mesh_[^\n]*(?<condition>\n +Index Cond)?")]
    private static partial Regex Scans { get; }

    /// <param name="indexes">A pattern for their names, in order.</param>
    /// <param name="sql">The statement.</param>
    /// <param name="types">Those of its parameters.</param>
    private async Task AssertAsync(string indexes, string sql, string types)
    {
        await using var connections = new PostgresConnections(_database.ConnectionString);
        await using var connection = await connections.ConnectAsync(default);
        await using (var prepare = new NpgsqlCommand($"prepare statement ({types}) as {sql}", connection))
        {
            await prepare.ExecuteNonQueryAsync();
        }

        var nulls = string.Join(", ", types.Split(',').Select(_ => "null"));
        await using var explain = new NpgsqlCommand($"explain (costs off) execute statement({nulls})", connection);
        await using var rows = await explain.ExecuteReaderAsync();
        var plan = new List<string>();
        while (await rows.ReadAsync())
        {
            plan.Add(rows.GetString(0));
        }

        var used = Scans.Matches(string.Join('\n', plan)).Select(scan => scan.Groups["condition"].Success ? scan.Groups["index"].Value : scan.Value);
        Assert.True(Regex.IsMatch(string.Join(' ', used.Distinct().Order(StringComparer.Ordinal)), $"^{indexes}$"), string.Join('\n', plan));
    }
}
