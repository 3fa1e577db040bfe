using Dapper;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Tests.Tables;

[Slow]
public sealed class TablePoolerTests(PgBouncer pooler) : IClassFixture<PgBouncer>
{
    [PgBouncerFact]
    public async Task PgBouncer_InTransactionMode_WritesInTheCommit()
    {
        await using (var connection = new NpgsqlConnection($"{pooler.DirectConnectionTo("postgres")};Pooling=false"))
        {
            await connection.ExecuteAsync("create database stock");
        }

        var database = $"{pooler.ConnectionTo("stock")};No Reset On Close=true";
        await using var stock = await StockCluster.StartAsync(database, meshConnectionString: database);

        await TableSetupTests.AssertWorksAsync(stock);
    }
}
