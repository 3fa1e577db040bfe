using System.Transactions;
using Dapper;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Tests.Tables;

/// <summary>Each way to write, and each kind of call. The context is pooled, and has <c>EnableRetryOnFailure</c>.</summary>
[Collection(StockTests.Name)]
[Fast]
public sealed class TableCommitTests(StockFixture fixture)
{
    private StockCluster Stock => fixture.Stock;

    [PostgresFact]
    public async Task Call_AddsAnEntityAndSendsAMessage_StoresBothWithTheState()
    {
        var receiver = AddWriter();
        var key = Stock.Scripts.Add(run =>
        {
            run.AddLine();
            run.Messages.To<IStock>(receiver).Send(stock => stock.Change());
            return Task.CompletedTask;
        });

        await Stock.Get(key).Change();

        await Stock.AssertStoredAsync(key, count: 1, rows: 1);
        await Stock.AssertEventuallyStoredAsync(receiver, 1);
    }

    [PostgresFact]
    public async Task EachKindOfWrite_AsTheFirstOne_IsInvisibleUntilTheCommit()
    {
        Func<Run, Task>[] writes =
        [
            run => run.SaveLineAsync(),
            run =>
            {
                run.AddLine();
                return Task.FromResult(run.Db.SaveChanges());
            },
            run => run.Repository.AddAsync(run.Key),
            run => run.Db.Database.ExecuteSqlAsync($"insert into lines (key) values ({run.Key})"),
            run => Task.FromResult(run.Db.Database.ExecuteSql($"insert into lines (key) values ({run.Key})")),
            run => run.Db.Database.SqlQuery<int>($"insert into lines (key) values ({run.Key}) returning id").ToListAsync(),
            run => run.Db.Lines.Where(line => line.Key == run.Key).ExecuteDeleteAsync(),
            run => run.Db.Lines.Where(line => line.Key == run.Key).ExecuteUpdateAsync(set => set.SetProperty(line => line.Key, "moved")),
            async run =>
                await (await run.Transaction.GetAsync()).Connection!.ExecuteAsync("insert into lines (key) values (@Key)", new { run.Key }),
        ];
        foreach (var write in writes)
        {
            var (seenInside, seenOutside) = (-1, -1);
            var key = Stock.Scripts.Add(async run =>
            {
                await write(run);
                (seenInside, seenOutside) =
                    (await run.Db.Lines.CountAsync(line => line.Key == run.Key), await Stock.CountRowsAsync(run.Key));
            });
            await Stock.QueryAsync<int>("insert into lines (key) values (@key)", new { key });

            await Stock.Get(key).Change();

            Assert.Equal(1, seenOutside);
            Assert.NotEqual(1, seenInside);
            await Stock.AssertStoredAsync(key, count: 1, rows: seenInside);
        }
    }

    [PostgresFact]
    public async Task Call_OnlyQueries_BeginsNoTransaction()
    {
        var hasTransaction = true;
        var key = Stock.Scripts.Add(async run =>
        {
            await run.Db.Lines.CountAsync();
            await run.Db.SaveChangesAsync();
            hasTransaction = run.Db.Database.CurrentTransaction is not null;
        });

        await Stock.Get(key).Change();

        Assert.False(hasTransaction);
        await Stock.AssertStoredAsync(key, count: 1, rows: 0);
    }

    [PostgresFact]
    public async Task Call_ChangesOnlyTablesAndIsRepeated_RaisesTheVersionAndWritesOnce()
    {
        var key = AddWriter();
        var stock = Stock.Cluster.Get<IStock>(key, new() { RequestId = "once" });

        await stock.ChangeOnlyTables();
        await stock.ChangeOnlyTables();

        Assert.Equal(
            1, await Stock.QueryAsync<int>("select version from runtime.mesh_state where service = 'stock' and key = @key", new { key }));
        await Stock.AssertStoredAsync(key, count: 0, rows: 1);
    }

    [PostgresFact]
    public async Task Dapper_WithoutEfCoreOrState_WritesInTheCommit()
    {
        var key = Stock.Scripts.Add(async run =>
        {
            var transaction = await run.Transaction.GetAsync();
            Assert.Same(transaction, await run.Transaction.GetAsync());
            await transaction.Connection!.ExecuteAsync("insert into lines (key) values (@Key)", new { run.Key }, transaction);
        });

        await Stock.Cluster.Get<ILedger>(key).Write();

        Assert.Equal(1, await Stock.CountRowsAsync(key));
    }

    [PostgresFact]
    public async Task Messages_OneOfThemFails_EachOtherCommitsAlone()
    {
        var key = Stock.Scripts.Add(async run =>
        {
            await run.SaveLineAsync();
            Assert.NotEqual(2, run.Attempt);
        });

        await Stock.Get(key).SendChanges(4);

        await Stock.AssertEventuallyStoredAsync(key, 4);
        Assert.Equal(4, await Stock.QueryAsync<int>("select count(distinct xmin::text) from lines where key = @key", new { key }));
    }

    [PostgresFact]
    public async Task EventReminderAndTimer_WriteTables_EachTakesEffectOnce()
    {
        var key = AddWriter();

        await Stock.Get(key).Publish();
        await Stock.Get(key).RemindToChange(TimeSpan.Zero);
        await Stock.Get(key).TickOnce();

        await Stock.AssertEventuallyStoredAsync(key, 3);
    }

    [PostgresFact]
    public async Task WorkflowCall_WritesTables_TakesEffectOnce()
    {
        var key = AddWriter();
        var workflow = Stock.Cluster.Get<IRestock>(key);

        await workflow.StartAsync(key);

        Assert.Equal("done", await workflow.GetResultAsync());
        await Stock.AssertStoredAsync(key, count: 1, rows: 1);
    }

    [PostgresFact]
    public async Task ReadOnlyMethodAndStream_Query_SeeTheCommittedRows()
    {
        var seen = new List<int>();
        var key = Stock.Scripts.Add(async run =>
        {
            seen.Add(await run.Db.Lines.CountAsync(line => line.Key == run.Key));
            seen.Add((await run.Db.Lines.FromSql($"select * from lines where key = {run.Key}").ToListAsync()).Count);
        });
        await Stock.QueryAsync<int>("insert into lines (key) values (@key)", new { key });

        await Stock.Get(key).Look();

        Assert.Equal([1, 1], seen);
        Assert.Equal(key, await Stock.Get(key).StreamKeys().SingleAsync());
    }

    [PostgresFact]
    public async Task ApplicationQueries_InTheTransaction_HaveNoneOfMeshSettings()
    {
        string? settings = null;
        var key = Stock.Scripts.Add(async run => settings = await (await run.Transaction.GetAsync()).Connection!.ExecuteScalarAsync<string>(
            "select current_setting('enable_seqscan') || current_setting('enable_hashjoin') || current_schema()"));

        await Stock.Get(key).Change();
        await Stock.Get(key).Change();

        Assert.Equal("ononpublic", settings);
    }

    [PostgresFact]
    public async Task Call_CallerHasATransactionScope_CommitsIndependently()
    {
        var key = AddWriter();

        using (new TransactionScope(TransactionScopeAsyncFlowOption.Enabled))
        {
            await Stock.Cluster.Nodes[0].Services.GetRequiredService<IMesh>().Get<IStock>(key).Change();
        }

        await Stock.AssertStoredAsync(key, count: 1, rows: 1);
    }

    [PostgresFact]
    public async Task PooledContext_AfterAMethod_BehavesAsBefore()
    {
        const int Contexts = 8; // more than the pool has
        var key = AddWriter();
        await Stock.Get(key).Change();
        await Assert.ThrowsAsync<MeshException>(async () =>
            await Stock.Get(Stock.Scripts.Add(run => run.Db.Database.BeginTransactionAsync(System.Data.IsolationLevel.Serializable)))
                .Change());

        await UseContextsAsync(Contexts);

        Assert.Equal(1 + Contexts, await Stock.CountRowsAsync(key));

        async Task UseContextsAsync(int count)
        {
            await using var scope = Stock.Cluster.Nodes[0].Services.CreateAsyncScope();
            var db = scope.ServiceProvider.GetRequiredService<StockDb>();
            db.Add(new Line { Key = key });
            await db.SaveChangesAsync();
            Assert.Equal(System.Data.ConnectionState.Closed, db.Database.GetDbConnection().State);
            await using (await db.Database.BeginTransactionAsync())
            {
                await Assert.ThrowsAsync<InvalidOperationException>(() =>
                    db.Lines.CountAsync()); // the retrying strategy refuses transactions
            }

            await (count > 1 ? UseContextsAsync(count - 1) : Task.CompletedTask);
        }
    }

    private string AddWriter() => Stock.Scripts.Add(run =>
    {
        run.AddLine();
        return Task.CompletedTask;
    });
}
