using Dapper;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Tests.Tables;

public sealed class TablePoolerTests(PgBouncer pooler) : IClassFixture<PgBouncer>
{
    [PgBouncerFact]
    public async Task PgBouncer_InTransactionMode_WritesInTheCommit()
    {
        await using var stock = await StartAsync("stock");

        await TableSetupTests.AssertWorksAsync(stock);
    }

    [PgBouncerFact]
    public async Task Transactions_HoldEveryConnectionOfThePooler_CanReadCollectionsAndSend()
    {
        await using var stock = await StartAsync("full");
        var receiver = stock.Scripts.Add(_ => Task.CompletedTask);
        var (holders, allHold) = (0, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        var keys = Enumerable.Range(0, PgBouncer.PoolSize).Select(_ => stock.Scripts.Add(async run =>
        {
            if (run.Attempt == 1)
            {
                run.Totals.Set("all", 7);
                return;
            }

            var connection = (await run.Transaction.GetAsync()).Connection!;
            if (Interlocked.Increment(ref holders) == PgBouncer.PoolSize)
            {
                allHold.SetResult();
            }

            await allHold.Task;
            var (total, count) = (run.Totals.GetAsync("all").AsTask(), run.Totals.CountAsync().AsTask());
            Assert.Equal((7, 1), (await total, await count));
            Assert.Equal("on", await connection.ExecuteScalarAsync<string>("show enable_seqscan"));
            await connection.ExecuteAsync("insert into lines (key) values (@Key)", new { run.Key });
            for (var message = 0; message < 200; message++) // enough to make Mesh count the mailbox
            {
                run.Messages.To<ILedger>(receiver).Send(ledger => ledger.Write());
            }
        })).ToArray();

        await Task.WhenAll(keys.Select(key => stock.Cluster.Get<ILedger>(key).Write().AsTask()));
        await Task.WhenAll(keys.Select(key => stock.Cluster.Get<ILedger>(key).Write().AsTask()));

        Assert.Equal((keys.Length, keys.Length), (holders, await stock.QueryAsync<int>("select count(*) from lines")));
    }

    [PgBouncerFact]
    public async Task Method_ReadsACollectionWhileItsOwnSqlRuns_Succeeds()
    {
        await using var stock = await StartAsync("concurrent");
        var key = stock.Scripts.Add(async run =>
        {
            var connection = (await run.Transaction.GetAsync()).Connection!;
            await using (await connection.ExecuteReaderAsync("select 1"))
            {
                Assert.Equal(0, await run.Totals.GetAsync("all"));
            }

            var read = run.Totals.GetAsync("all").AsTask();
            await Task.WhenAll(read, connection.ExecuteAsync("insert into lines (key) values (@Key)", new { run.Key }));
        });

        await stock.Cluster.Get<ILedger>(key).Write();

        Assert.Equal(1, await stock.CountRowsAsync(key));
    }

    private async Task<StockCluster> StartAsync(string name)
    {
        await using (var connection = new NpgsqlConnection($"{pooler.DirectConnectionTo("postgres")};Pooling=false"))
        {
            await connection.ExecuteAsync($"create database \"{name}\"");
        }

        var database = $"{pooler.ConnectionTo(name)};No Reset On Close=true";
        return await StockCluster.StartAsync(database, meshConnectionString: database);
    }
}
