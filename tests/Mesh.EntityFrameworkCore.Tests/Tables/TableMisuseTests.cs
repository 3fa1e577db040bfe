using System.Transactions;
using Dapper;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using IsolationLevel = System.Data.IsolationLevel;

namespace Mesh.EntityFrameworkCore.Tests.Tables;

/// <summary>Each misuse fails with its remedy, and stores nothing.</summary>
[Collection(StockTests.Name)]
public sealed class TableMisuseTests(StockFixture fixture)
{
    private StockCluster Stock => fixture.Stock;

    [PostgresFact]
    public Task Call_AfterTheFirstWrite_IsRefused() => AssertRefusedAsync(
        async run =>
        {
            await run.SaveLineAsync();
            await run.Mesh.Get<IStock>("other").GetCount();
        },
        "Cannot call",
        "IMessages");

    [PostgresFact]
    public async Task Call_BeforeTheFirstWrite_IsAllowed()
    {
        var key = Stock.Scripts.Add(async run =>
        {
            run.AddLine();
            await run.Mesh.Get<IStock>("other").GetCount();
        });

        await Stock.Get(key).Change();

        await Stock.AssertStoredAsync(key, count: 1, rows: 1);
    }

    [PostgresFact]
    public async Task Write_InAReadOnlyMethod_IsRefused()
    {
        Func<Run, Task>[] writes =
        [
            run => Task.FromResult(run.Db.Add(new Line { Key = run.Key })),
            run => run.SaveLineAsync(),
            run => run.Db.Database.ExecuteSqlAsync($"insert into lines (key) values ({run.Key})"),
            run => run.Db.Database.SqlQuery<int>($"insert into lines (key) values ({run.Key}) returning id").ToListAsync(),
            run => run.Db.Lines.ExecuteDeleteAsync(),
            run => run.Transaction.GetAsync().AsTask(),
        ];
        foreach (var key in writes.Select(Stock.Scripts.Add))
        {
            var failure = await Assert.ThrowsAsync<MeshException>(async () => await Stock.Get(key).Look());

            Mentions.All(failure.Message, "Cannot write tables", "[ReadOnly]");
            Assert.Equal(0, await Stock.CountRowsAsync(key));
        }
    }

    [PostgresFact]
    public async Task Write_InAHook_IsRefused()
    {
        var failure = await Assert.ThrowsAsync<MeshException>(async () => await Stock.Cluster.Get<IHooked>("hooked").Touch());

        Mentions.All(failure.Message, "Cannot write tables", "hook");
        Assert.Equal(0, await Stock.CountRowsAsync("hooked"));
    }

    [PostgresFact]
    public async Task Write_AfterTheRequest_IsRefused()
    {
        IMeshTransaction? kept = null;
        await Stock.Get(Stock.Scripts.Add(run => Task.FromResult(kept = run.Transaction))).Change();

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(async () => await kept!.GetAsync());

        Mentions.All(failure.Message, "request has ended");
    }

    [PostgresFact]
    public async Task CommitOrRollback_ThroughEfCore_IsRefused()
    {
        await AssertRefusedAfterSaveAsync(run => run.Db.Database.CommitTransactionAsync(), "Cannot commit");
        await AssertRefusedAfterSaveAsync(run => run.Db.Database.RollbackTransactionAsync(), "Cannot roll back");
        await AssertRefusedAfterSaveAsync(run => run.Db.Database.CurrentTransaction!.GetDbTransaction().CommitAsync(), "Do not commit");
    }

    [PostgresFact]
    public async Task CommitOrRollback_ThroughAdoNet_IsRefused()
    {
        await AssertRefusedAfterSaveAsync(async run => await (await run.Transaction.GetAsync()).CommitAsync(), "Do not commit");
        await AssertRefusedAfterSaveAsync(async run => await (await run.Transaction.GetAsync()).RollbackAsync(), "Do not commit");
        await AssertRefusedAfterSaveAsync(async run => await (await run.Transaction.GetAsync()).DisposeAsync(), "Do not commit");
        await AssertRefusedAfterSaveAsync(async run => await (await run.Transaction.GetAsync()).Connection!.CloseAsync(), "Do not commit");
        await AssertRefusedAfterSaveAsync(run => run.Db.Database.ExecuteSqlRawAsync("commit"), "Do not commit");
    }

    [PostgresFact]
    public Task Misuse_CaughtByTheMethod_StillFailsTheCall() =>
        AssertRefusedAfterSaveAsync(
            run => Assert.ThrowsAnyAsync<Exception>(() => run.Db.Database.RollbackTransactionAsync()), "Cannot roll back");

    [PostgresFact]
    public async Task AnotherIsolationLevel_IsRefused()
    {
        await AssertRefusedAsync(
            run => run.Db.Database.BeginTransactionAsync(IsolationLevel.Serializable), "Cannot begin", "read-committed");
        await AssertRefusedAsync(run => run.Db.Database.ExecuteSqlRawAsync("set transaction isolation level serializable"), "25001");
    }

    [PostgresFact]
    public Task Write_InATransactionScope_IsRefused() => AssertRefusedAsync(
        async run =>
        {
            using var scope = new TransactionScope(TransactionScopeAsyncFlowOption.Enabled);
            await run.SaveLineAsync();
            scope.Complete();
        },
        "TransactionScope");

    [PostgresTheory]
    [InlineData(true)]
    [InlineData(false)]
    public Task Send_InAScopeThatIsNotCompleted_FailsTheCall(bool usesOutbox) => AssertRefusedAsync(
        run =>
        {
            using var scope = new TransactionScope(TransactionScopeAsyncFlowOption.Enabled);
            AddLineAndJob(run, usesOutbox);
            return Task.CompletedTask;
        },
        "TransactionScope that was not committed",
        "Remove the scope");

    [PostgresFact]
    public async Task Send_InAScopeThatIsCompleted_Commits()
    {
        var key = Stock.Scripts.Add(run =>
        {
            using var scope = new TransactionScope(TransactionScopeAsyncFlowOption.Enabled);
            AddLineAndJob(run, usesOutbox: false);
            scope.Complete();
            AddLineAndJob(run, usesOutbox: false);
            return Task.CompletedTask;
        });

        await Stock.Get(key).Change();

        await Stock.AssertStoredAsync(key, count: 1, rows: 2);
    }

    [PostgresFact]
    public Task Dapper_OnTheContextsConnectionWithoutTheTransaction_IsRefused() => AssertRefusedAsync(
        run => run.Db.Database.GetDbConnection().ExecuteAsync("insert into lines (key) values (@Key)", new { run.Key }),
        "IMeshTransaction");

    [PostgresFact]
    public Task MethodContinues_AfterAFailedStatement_IsRefused() =>
        AssertRefusedAfterSaveAsync(
            run => Assert.ThrowsAnyAsync<Exception>(() => run.Db.Database.ExecuteSqlRawAsync("select 1 / 0")), "savepoint");

    private static void AddLineAndJob(Run run, bool usesOutbox)
    {
        run.AddLine();
        (usesOutbox ? run.Db.Messages() : run.Messages).EnqueueAfter<IStock>(TimeSpan.FromDays(1), stock => stock.Change());
    }

    private Task AssertRefusedAfterSaveAsync(Func<Run, Task> misuse, params string[] remedy) => AssertRefusedAsync(
        async run =>
        {
            await run.SaveLineAsync();
            await misuse(run);
        },
        remedy);

    private async Task AssertRefusedAsync(Func<Run, Task> script, params string[] remedy)
    {
        var key = Stock.Scripts.Add(script);

        var failure = await Assert.ThrowsAsync<MeshException>(async () => await Stock.Get(key).Change());

        Mentions.All(failure.Message, remedy);
        Assert.Equal((Outcome.HandlerFailed, 1), (failure.Outcome, Stock.Scripts.CountAttempts(key)));
        await Stock.AssertStoredAsync(key, count: 0, rows: 0);
    }
}
