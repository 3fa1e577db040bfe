using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>Databases with slow commits or long transactions.</summary>
[Collection(PostgresTests.Name)]
public sealed class PostgresSlowDatabaseTests(PostgresServer server) : StoreTest(new PostgresTestDatabase(server))
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private PostgresTestDatabase Postgres => (PostgresTestDatabase)Beside;

    [StoreFact]
    public async Task Register_CommitsAreSlow_WaitsForTheCommitInProgress()
    {
        await RunBehindSlowCommitAsync(
            "mesh_state", () => Database.Indexes.RegisterAsync("account", [new("cents", "number")], DateTimeOffset.UnixEpoch));

        Assert.Single(await Database.Indexes.ListAsync("account"));
    }

    [StoreFact]
    public async Task RemoveOldReplies_CommitsAreSlow_WaitsForTheCommitInProgress()
    {
        await Beside.QueryAsync("insert into mesh_reply values (md5('old')::uuid, 4, 0, '')");

        await RunBehindSlowCommitAsync("mesh_reply_4", () => Database.RemoveOldRepliesAsync(null));

        Assert.Equal(0L, await Beside.QueryAsync("select count(*) from mesh_reply_4"));
    }

    [StoreFact]
    public async Task Findings_SnapshotKeepsManyDeadRows_NamesTheSessionUntilItEnds()
    {
        const string Report = "set transaction isolation level repeatable read; set local application_name = 'nightly report'; select 1";
        await using (await Postgres.BlockAsync(Report))
        {
            await InspectAsync(LongTransactionMonitor.ChecksBeforeReport);
            Assert.Null(Store.Findings.LongTransaction);

            await Beside.QueryAsync("""
                insert into mesh_message (service, key, method, args) select 'cart', 'busy', 'add', '1' from generate_series(1, 12000);
                delete from mesh_message
                """);
            await Eventually.Async(
                async () => await Beside.QueryAsync("select pg_stat_get_dead_tuples('mesh_message'::regclass) > 0") is true,
                () => "the session has not published its statistics",
                Timeout);
            await InspectAsync(LongTransactionMonitor.ChecksBeforeReport - 1);
            Assert.Null(Store.Findings.LongTransaction);

            await InspectAsync(1);
            Mentions.All(Store.Findings.LongTransaction, "nightly report");
        }

        await InspectAsync(1);
        Assert.Null(Store.Findings.LongTransaction);
    }

    private async Task InspectAsync(int times)
    {
        for (var time = 0; time < times; time++)
        {
            await Database.RemoveOldRepliesAsync(null);
        }
    }

    /// <summary>Lets the store measure a slow commit. Then holds a writer's lock until an operation has waited for it for 150 ms.</summary>
    private async Task RunBehindSlowCommitAsync(string table, Func<Task> operation)
    {
        await Beside.QueryAsync("""
            create function slow() returns trigger language plpgsql as $$ begin perform pg_sleep(0.3); return null; end $$;
            create trigger slow after insert on mesh_reply_3 for each row execute function slow()
            """);
        await Store.Archive.PingAsync(default);

        Task running;
        await using (await Postgres.BlockAsync($"lock table {table} in row exclusive mode"))
        {
            running = operation();
            var hasWaited = $"""
                select exists (select from pg_locks l join pg_stat_activity using (pid)
                                where l.relation = '{table}'::regclass and not granted
                                  and query_start < clock_timestamp() - interval '150 ms')
                """;
            await Eventually.Async(async () => running.IsCompleted || await Beside.QueryAsync(hasWaited) is true, () => "no wait", Timeout);
        }

        await running;
    }
}
