using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>Behind a pooler that gives each transaction another connection.</summary>
[Collection(PgBouncerTests.Name)]
public sealed class PgBouncerStoreTests(PgBouncer pooler) : StoreContract(new PooledTestDatabase(pooler))
{
    [StoreFact]
    public async Task OtherClients_OfThePooler_SeeNoSessionStateOfTheStore()
    {
        await CommitAsync(await ClaimAsync("anna"), "1");

        await using var others = Npgsql.NpgsqlDataSource.Create(pooler.ConnectionTo((string)(await Beside.QueryAsync("select current_database()::text"))!));
        for (var transaction = 0; transaction < 8; transaction++)
        {
            await using var command = others.CreateCommand(
                "select current_setting('enable_seqscan') || current_setting('statement_timeout') || count(*) from pg_prepared_statements");
            Assert.Equal("on00", await command.ExecuteScalarAsync()); // a prepared one might run in the place of theirs
        }
    }

    /// <summary>Each test has its own pool in PgBouncer. Pools that stayed open would use up the server's 100 connections.</summary>
    [StoreFact]
    public async Task TestDatabase_Disposed_LeavesNoConnectionInThePooler()
    {
        string countConnections;
        await using (var other = new PooledTestDatabase(pooler))
        {
            await other.PrepareAsync();
            await using (var connection = new Npgsql.NpgsqlConnection($"{other.ConnectionString};Pooling=false"))
            {
                await connection.OpenAsync();
                countConnections = $"select count(*) from pg_stat_activity where datname = '{connection.Database}'";
            }

            Assert.NotEqual(0L, await Beside.QueryAsync(countConnections));
        }

        await Eventually.Async(
            async () => await Beside.QueryAsync(countConnections) is 0L, () => "a connection is still open", TimeSpan.FromMinutes(1));
    }
}

[Collection(PgBouncerTests.Name)]
public sealed class PgBouncerWaitingTests(PgBouncer pooler) : StoreWaitingContract(new PooledTestDatabase(pooler));

[Collection(PgBouncerTests.Name)]
public sealed class PgBouncerMailboxTests(PgBouncer pooler) : MailboxContract(new PooledTestDatabase(pooler));

[Collection(PgBouncerTests.Name)]
public sealed class PgBouncerCollectionTests(PgBouncer pooler) : SqlCollectionContract(new PooledTestDatabase(pooler));

[Collection(PgBouncerTests.Name)]
public sealed class PgBouncerIndexTests(PgBouncer pooler) : IndexContract(new PooledTestDatabase(pooler));

[Collection(PgBouncerTests.Name)]
public sealed class PgBouncerInboxTests(PgBouncer pooler) : InboxContract(new PooledTestDatabase(pooler));
