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
