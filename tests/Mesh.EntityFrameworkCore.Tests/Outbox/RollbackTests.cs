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
        await using var app = await ShopApp.StartWithoutLevelAsync(await postgres.CreateDatabaseAsync());
        var db = app.CreateContext();
        await using (await db.Database.BeginTransactionAsync())
        {
            await SaveAndSendAsync();
        }

        await db.Database.BeginTransactionAsync();
        await SaveAndSendAsync();
        var invalid = db.Orders.Add(new() { CustomerName = "a name that is too long" }).Entity;
        await Assert.ThrowsAsync<DbUpdateException>(() => db.SaveChangesAsync());
        await db.Database.RollbackTransactionAsync();
        invalid.CustomerName = "error";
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
    public async Task Save_RepeatedInANewTransaction_StoresTheRowWithOneMessage()
    {
        await using var app = await ShopApp.StartWithoutLevelAsync(await postgres.CreateDatabaseAsync());
        var db = app.CreateContext();
        db.Orders.Add(new());
        for (var attempt = 1; attempt <= 3; attempt++)
        {
            await using var transaction = await db.Database.BeginTransactionAsync();
            if (attempt == 1)
            {
                Send(db, "once", "1"); // as an override of SaveChanges does, which removes the events from their entity
            }

            Send(db, "each", $"{attempt}");
            await db.SaveChangesAsync(acceptAllChangesOnSuccess: false);
            await (attempt == 3 ? transaction.CommitAsync() : Task.CompletedTask);
        }

        await app.ExpectAsync("once", "1");
        await app.ExpectAsync("each", "3");
        Assert.Equal(1, await db.Orders.CountAsync());
    }

    [PostgresFact]
    public async Task Save_StoresTheRowOfAFailedTransactionAndAnother_HasAMessageForEach()
    {
        await using var app = await ShopApp.StartWithoutLevelAsync(await postgres.CreateDatabaseAsync());
        var db = app.CreateContext();
        for (var order = 1; order <= 2; order++)
        {
            await using var transaction = await db.Database.BeginTransactionAsync();
            Send(db, "a", $"{order}");
            db.Orders.Add(new());
            await db.SaveChangesAsync(acceptAllChangesOnSuccess: false);
            await (order == 2 ? transaction.CommitAsync() : Task.CompletedTask);
        }

        await app.ExpectAsync("a", "1 2");
        Assert.Equal(2, await db.Orders.CountAsync());
    }

    private static void Send(DbContext db, string key, string line) => db.Messages().To<IJournal>(key).Send(journal => journal.Add(line));
}
