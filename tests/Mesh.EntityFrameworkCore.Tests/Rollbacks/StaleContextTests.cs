using System.Transactions;
using Mesh.EntityFrameworkCore.Tests.Outbox;
using Mesh.EntityFrameworkCore.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Tests.Rollbacks;

/// <summary>Retries outside a key whose first attempt has saved a change before its rollback.</summary>
public sealed class StaleContextTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    [PostgresFact]
    public async Task Save_ContextShowsARolledBackChange_ThrowsUntilTheContextIsCleared()
    {
        await using var app = await ShopApp.StartWithTablesAsync(await postgres.CreateDatabaseAsync());
        foreach (var rollback in new[] { "transaction", "savepoint", "scope" })
        {
            var (db, id) = await AddOrderAsync(app);
            await using var outer = rollback == "savepoint" ? await db.Database.BeginTransactionAsync() : null;
            await PayAndRollBackAsync(db, id, rollback);

            var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => PayAsync(db, id, rollback));
            Mentions.All(refusal.Message, "rolled-back change of Order", "ChangeTracker.Clear()");

            db.ChangeTracker.Clear();
            await PayAsync(db, id, rollback);
            await (outer?.CommitAsync() ?? Task.CompletedTask);
            await app.ExpectAsync(rollback, "paid");
            Assert.Equal("paid", (await app.CreateContext().Orders.SingleAsync(order => order.Id == id)).CustomerName);
        }
    }

    [PostgresFact]
    public async Task Save_AfterARollbackToASavepointOfAForeignTransaction_Throws()
    {
        await using var app = await ShopApp.StartWithTablesAsync(await postgres.CreateDatabaseAsync());
        var (db, id) = await AddOrderAsync(app);
        await db.Database.OpenConnectionAsync();
        await using var foreign = await db.Database.GetDbConnection().BeginTransactionAsync();
        await db.Database.UseTransactionAsync(foreign);
        await PayAndRollBackAsync(db, id, "savepoint");

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => PayAsync(db, id, "a"));

        Mentions.All(refusal.Message, "rolled-back change of Order");
    }

    [PostgresFact]
    public async Task Save_StrategyRetriesWithoutClearingTheContext_StoresNoJobWithoutItsRow()
    {
        var (connection, failure) = (await postgres.CreateDatabaseAsync(), new TransientFailure(FailingStep.Commit));
        await using var app = await ShopApp.StartWithTablesAsync(
            connection, services => services.AddDbContext<ShopDb>(options => failure.Configure(options, connection)));
        var (db, id) = await AddOrderAsync(app);
        failure.Arm();

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using var transaction = await db.Database.BeginTransactionAsync();
            (await db.Orders.SingleAsync(order => order.Id == id)).CustomerName = "paid";
            db.Messages().Enqueue<IReceipts>(receipts => receipts.Send(id, default));
            await db.SaveChangesAsync();
            await transaction.CommitAsync();
        }));

        Mentions.All(refusal.Message, "rolled-back change of Order", "ChangeTracker.Clear()");
        Assert.Equal("new", (await app.CreateContext().Orders.SingleAsync()).CustomerName);
        Assert.Equal(0, await app.QueryAsync("select count(*) from mesh_message"));
    }

    [PostgresTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Save_EarlierChangeWasAcceptedAfterItsSave_IsRefusedOnlyAfterARollback(bool commits)
    {
        await using var app = await ShopApp.StartWithTablesAsync(await postgres.CreateDatabaseAsync());
        var (db, id) = await AddOrderAsync(app);
        await using (var transaction = await db.Database.BeginTransactionAsync())
        {
            db.Orders.Local.Single().CustomerName = "paid";
            await db.SaveChangesAsync(acceptAllChangesOnSuccess: false);
            db.ChangeTracker.AcceptAllChanges();
            await (commits ? transaction.CommitAsync() : Task.CompletedTask);
        }

        var error = await Record.ExceptionAsync(() => PayAsync(db, id, "a"));

        Assert.Equal(commits ? null : true, error?.Message.Contains("rolled-back change of Order", StringComparison.Ordinal));
    }

    [PostgresFact]
    public async Task Save_EarlierChangesAreCommittedOrRepeated_IsAccepted()
    {
        await using var app = await ShopApp.StartWithTablesAsync(await postgres.CreateDatabaseAsync());
        var (db, id) = await AddOrderAsync(app);
        await using (var own = await db.Database.BeginTransactionAsync())
        {
            await PayAsync(db, id, "a", "own");
            await own.CommitAsync();
        }

        using (var scope = new TransactionScope(TransactionScopeAsyncFlowOption.Enabled))
        {
            await PayAsync(db, id, "a", "scope");
            scope.Complete();
        }

        await db.Database.OpenConnectionAsync();
        await using (var foreign = await db.Database.GetDbConnection().BeginTransactionAsync())
        await using (await db.Database.UseTransactionAsync(foreign))
        {
            await PayAsync(db, id, "a", "foreign");
            await foreign.CommitAsync();
        }

        var added = new Order();
        await using (await db.Database.BeginTransactionAsync())
        {
            db.Add(added);
            await db.SaveChangesAsync();
        }

        db.Add(added);
        await PayAsync(db, id, "a", "added");

        await app.ExpectAsync("a", "own scope foreign added", sweeps: true);
    }

    [PostgresFact]
    public async Task Save_ContextIsClearedInALongTransaction_KeepsNoEntity()
    {
        await using var app = await ShopApp.StartWithTablesAsync(await postgres.CreateDatabaseAsync());
        var db = app.CreateContext();
        await using var transaction = await db.Database.BeginTransactionAsync();

        var imported = Enumerable.Range(0, 3).Select(_ => ImportOrder(db)).ToList();
        GC.Collect();

        Assert.False(imported[0].IsAlive);
    }

    private static WeakReference ImportOrder(ShopDb db)
    {
        var order = db.Orders.Add(new() { CustomerName = "imported" }).Entity;
        db.SaveChanges();
        db.ChangeTracker.Clear();
        return new(order);
    }

    private static async Task<(ShopDb Db, int Id)> AddOrderAsync(ShopApp app)
    {
        var db = app.CreateContext();
        var order = db.Orders.Add(new() { CustomerName = "new" }).Entity;
        await db.SaveChangesAsync();
        return (db, order.Id);
    }

    private static async Task PayAsync(ShopDb db, int id, string key, string status = "paid")
    {
        (await db.Orders.SingleAsync(order => order.Id == id)).CustomerName = status;
        db.Messages().To<IJournal>(key).Send(journal => journal.Add(status));
        await db.SaveChangesAsync();
    }

    private static async Task PayAndRollBackAsync(ShopDb db, int id, string rollback)
    {
        using var scope = rollback == "scope" ? new TransactionScope(TransactionScopeAsyncFlowOption.Enabled) : null;
        await using var transaction = rollback == "transaction" ? await db.Database.BeginTransactionAsync() : null;
        var outer = rollback == "savepoint" ? db.Database.CurrentTransaction : null;
        await (outer?.CreateSavepointAsync("attempt") ?? Task.CompletedTask);
        await PayAsync(db, id, rollback);
        await (outer?.RollbackToSavepointAsync("attempt") ?? Task.CompletedTask);
    }
}
