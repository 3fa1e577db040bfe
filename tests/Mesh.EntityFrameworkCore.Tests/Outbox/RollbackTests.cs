using System.Transactions;
using Mesh.EntityFrameworkCore.Tests.Support;
using Microsoft.EntityFrameworkCore;

namespace Mesh.EntityFrameworkCore.Tests.Outbox;

/// <summary>A message ends with the transaction in which it was sent.</summary>
public sealed class RollbackTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    [PostgresFact]
    public async Task Save_AfterEachKindOfRollback_DoesNotStoreTheMessage()
    {
        await using var app = await ShopApp.StartWithTablesAsync(await postgres.CreateDatabaseAsync());
        var db = app.CreateContext();
        await using (await db.Database.BeginTransactionAsync())
        {
            await SaveAndSendAsync();
        }

        await db.SaveChangesAsync();
        db.ChangeTracker.Clear();
        await db.Database.BeginTransactionAsync();
        await SaveAndSendAsync();
        db.Orders.Add(new() { CustomerName = "a name that is too long" });
        await Assert.ThrowsAsync<DbUpdateException>(() => db.SaveChangesAsync());
        await db.Database.RollbackTransactionAsync();
        await Assert.ThrowsAsync<InvalidOperationException>(() => db.SaveChangesAsync());
        db.ChangeTracker.Clear();
        db.Orders.Add(new() { CustomerName = "error" });
        await db.SaveChangesAsync();
        using (new TransactionScope(TransactionScopeAsyncFlowOption.Enabled))
        {
            await SaveAndSendAsync();
        }

        await db.SaveChangesAsync();

        Assert.Equal(1, await db.Orders.CountAsync());
        await app.ExpectUntouchedAsync("a");

        async Task SaveAndSendAsync()
        {
            db.Orders.Add(new());
            await db.SaveChangesAsync();
            Send(db, "a", "lost");
        }
    }

    [PostgresFact]
    public async Task Save_RepeatedInANewTransaction_StoresTheRowWithAMessageFromBeforeTheAttempts()
    {
        await using var app = await ShopApp.StartWithTablesAsync(await postgres.CreateDatabaseAsync());
        var db = app.CreateContext();
        db.Orders.Add(new());
        Send(db, "once", "1");
        for (var attempt = 1; attempt <= 3; attempt++)
        {
            await using var transaction = await db.Database.BeginTransactionAsync();
            await db.SaveChangesAsync(acceptAllChangesOnSuccess: false);
            await (attempt == 3 ? transaction.CommitAsync() : Task.CompletedTask);
        }

        await app.ExpectAsync("once", "1");
        Assert.Equal(1, await db.Orders.CountAsync());
    }

    private static void Send(DbContext db, string key, string line) => db.Messages().To<IJournal>(key).Send(journal => journal.Add(line));
}
