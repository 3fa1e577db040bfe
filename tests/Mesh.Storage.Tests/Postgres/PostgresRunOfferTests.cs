using System.Data;
using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;
using Npgsql;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>An insert into the outbox that marks its message for an idle key.</summary>
[Collection(PostgresTests.Name)]
public sealed class PostgresRunOfferTests(PostgresServer server) : StoreTest(new PostgresTestDatabase(server))
{
    private static readonly DateTimeOffset Now = new(2030, 1, 1, 12, 0, 0, TimeSpan.Zero);

    [PostgresTheory]
    [InlineData("select", true)]
    [InlineData("update mesh_state set wake = '2030-01-02'", true)]
    [InlineData("update mesh_state set wake = '2029-12-31'", false)]
    [InlineData("update mesh_state set claim = claim + 1", false)]
    [InlineData("'queued', null", false)]
    [InlineData("'retrying', '2029-12-31'", false)]
    [InlineData("'scheduled', '2029-12-31'", false)]
    [InlineData("'scheduled', '2030-01-02'", true)]
    [InlineData("'failed', null", true)]
    public async Task Insert_KeyInEachCondition_MarksTheMessageOnlyIfItIsNext(string setup, bool isMarked)
    {
        var claim = (await ClaimAsync("anna")).Claim;
        await Beside.QueryAsync(setup[0] == '\''
            ? $"insert into mesh_message (service, key, kind, method, args, state, due) values ('account', 'anna', 'message', 'add', '{{}}', {setup})"
            : setup);
        await using var connection = await ConnectAsync();

        Assert.Equal(isMarked, await InsertAsync(connection, claim));
    }

    [StoreFact]
    public async Task Insert_SerializableSender_MarksNothing()
    {
        var claim = (await ClaimAsync("anna")).Claim;
        await using var connection = await ConnectAsync();
        await using var transaction = await connection.BeginTransactionAsync(IsolationLevel.Serializable);

        Assert.False(await InsertAsync(connection, claim));
    }

    [StoreFact]
    public async Task Insert_PlannedForAnEmptyTableAndThenABacklog_ReadsOnlyAFewRows()
    {
        var claim = (await ClaimAsync("anna")).Claim;
        await Beside.QueryAsync("alter table mesh_message set (autovacuum_enabled = off); analyze mesh_message, mesh_state");
        await using var connection = await ConnectAsync();
        for (var run = 0; run < 12; run++)
        {
            await using var discarded = await connection.BeginTransactionAsync();
            await InsertAsync(connection, claim);
        }

        await Beside.QueryAsync("""
            insert into mesh_message (service, key, kind, method, args, state)
            select 'account', 'key' || n % 1000, 'message', 'add', '{}', 'queued' from generate_series(1, 100000) as n
            """);
        await using var transaction = await connection.BeginTransactionAsync();
        var before = await CountReadRowsAsync();

        Assert.True(await InsertAsync(connection, claim));
        Assert.InRange(await CountReadRowsAsync() - before, 0, 50);

        async Task<long> CountReadRowsAsync()
        {
            await using var count = new NpgsqlCommand(
                "select sum(pg_stat_get_xact_tuples_returned(oid))::bigint from pg_class where relname like 'mesh_message%'", connection);
            return (long)(await count.ExecuteScalarAsync())!;
        }
    }

    private async Task<NpgsqlConnection> ConnectAsync()
    {
        var connection = new NpgsqlConnection($"{((PostgresTestDatabase)Beside).ConnectionString};Pooling=false;Max Auto Prepare=10");
        await connection.OpenAsync();
        return connection;
    }

    private async Task<bool> InsertAsync(NpgsqlConnection connection, long claim)
    {
        await using var command = connection.CreateCommand();
        var offer = new RunOffer(new RunMark.Take(claim, Now), _ => { }, () => { });
        PostgresOutbox.Append(command, Store.Inbox.Outbox!, [new(Key("anna"), "add", Json("{}")) { Id = Guid.NewGuid() }], offer);
        await using var rows = await command.ExecuteReaderAsync();
        Assert.True(await rows.NextResultAsync() && await rows.ReadAsync());
        return !await rows.IsDBNullAsync(0);
    }
}
