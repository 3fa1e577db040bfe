using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>Mesh's tables are in a schema that is not on the application's search path.</summary>
[Collection(PostgresTests.Name)]
public sealed class PostgresApplicationTransactionTests(PostgresServer server)
    : ApplicationTransactionContract(new PostgresTestDatabase(server), server.ConnectionTo("public"));

[Collection(PgBouncerTests.Name)]
public sealed class PgBouncerApplicationTransactionTests : ApplicationTransactionContract
{
    public PgBouncerApplicationTransactionTests(PgBouncer pooler)
        : this(new PooledTestDatabase(pooler))
    {
    }

    private PgBouncerApplicationTransactionTests(PooledTestDatabase database)
        : base(database, database.ConnectionString)
    {
    }
}
