using System.Transactions;
using Mesh.EntityFrameworkCore.Tests.Outbox;
using Mesh.EntityFrameworkCore.Tests.Support;
using Mesh.EntityFrameworkCore.Tests.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Tests.Rollbacks;

/// <summary>Sends after a rollback has undone the deletion of a row.</summary>
public sealed class DeletedRowTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    [PostgresFact]
    public async Task Save_ParentLacksARowWhoseDeletionWasRolledBack_ThrowsUntilTheContextIsCleared()
    {
        var connection = await postgres.CreateDatabaseAsync();
        await using var app = await ShopApp.StartWithTablesAsync(
            connection, services => services.AddDbContext<ShopDb, BasketDb>(options => options.UseNpgsql(connection).UseMeshOutbox()));
        foreach (var rollback in new[] { "transaction", "savepoint", "scope" })
        {
            var db = app.CreateContext();
            var basket = db.Add(new Basket { Items = { new() } }).Entity;
            await db.SaveChangesAsync();
            await using var outer = rollback == "savepoint" ? await db.Database.BeginTransactionAsync() : null;
            await (outer?.CreateSavepointAsync("attempt") ?? Task.CompletedTask);
            using (rollback == "scope" ? new TransactionScope(TransactionScopeAsyncFlowOption.Enabled) : null)
            await using (rollback == "transaction" ? await db.Database.BeginTransactionAsync() : null)
            {
                await RefundAsync(db, basket, rollback);
                await (outer?.RollbackToSavepointAsync("attempt") ?? Task.CompletedTask);
            }

            var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => RefundAsync(db, basket, rollback));
            Mentions.All(refusal.Message, "rolled-back change of Basket", "ChangeTracker.Clear()");

            db.ChangeTracker.Clear();
            await RefundAsync(db, await db.Set<Basket>().Include(row => row.Items).SingleAsync(row => row.Id == basket.Id), rollback);
            await (outer?.CommitAsync() ?? Task.CompletedTask);
            await app.ExpectAsync(rollback, "refund");
            Assert.Equal(0, await app.CreateContext().Set<Item>().CountAsync());
        }

        static Task RefundAsync(ShopDb db, Basket basket, string key)
        {
            basket.Items.Clear();
            db.Messages().To<IJournal>(key).Send(journal => journal.Add("refund"));
            return db.SaveChangesAsync();
        }
    }

    [PostgresFact]
    public async Task Method_SendsAfterARolledBackDeletion_FailsUnlessTheContextWasCleared()
    {
        await using var stock = await StockCluster.StartAsync(await postgres.CreateDatabaseAsync());
        var key = stock.Scripts.Add(async run =>
        {
            await run.SaveLineAsync();
            var removed = run.Db.Add(new Line { Key = run.Key }).Entity;
            await run.Db.SaveChangesAsync();
            await using (await run.Db.Database.BeginTransactionAsync())
            {
                run.Db.Remove(removed);
                await run.Db.SaveChangesAsync();
            }

            if (run.Attempt == 2)
            {
                run.Db.ChangeTracker.Clear();
            }

            run.Messages.To<IMisspelled>(run.Key).Send(journal => journal.Add("refund"));
        });

        var failure = await Assert.ThrowsAsync<MeshException>(async () => await stock.Get(key).Change());
        await stock.Get(key).Change();

        Mentions.All(failure.Message, "rolled-back change of Line", "ChangeTracker.Clear()");
        await stock.AssertStoredAsync(key, count: 1, rows: 2);
    }

    public sealed class Basket
    {
        public int Id { get; set; }

        public List<Item> Items { get; } = [];
    }

    public sealed class Item
    {
        public int Id { get; set; }

        public int BasketId { get; set; }
    }

    public sealed class BasketDb(DbContextOptions<BasketDb> options) : ShopDb(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            base.OnModelCreating(modelBuilder);
            modelBuilder.Entity<Basket>();
        }
    }
}
