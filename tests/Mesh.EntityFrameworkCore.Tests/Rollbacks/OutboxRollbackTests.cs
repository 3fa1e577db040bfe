using System.Data.Common;
using System.Transactions;
using Mesh.EntityFrameworkCore.Tests.Outbox;
using Mesh.EntityFrameworkCore.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Tests.Rollbacks;

/// <summary>Rollbacks outside a key, and what Mesh reports about them.</summary>
public sealed class OutboxRollbackTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    [PostgresFact]
    public async Task Save_EntityIsChangedAfterARollback_ThrowsAndStoresNothing()
    {
        await using var app = await StartAsync();
        var db = app.CreateContext();
        var order = db.Orders.Add(new() { CustomerName = "a name that is too long" }).Entity;
        await using (await db.Database.BeginTransactionAsync())
        {
            Send(db, "ship");
            await Assert.ThrowsAsync<DbUpdateException>(() => db.SaveChangesAsync());
        }

        order.CustomerName = "declined";
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => db.SaveChangesAsync());

        Mentions.All(refusal.Message, "Cannot save Order", "journal", "ChangeTracker.Clear()");
        Assert.Equal(0, await db.Orders.CountAsync());
        await app.ExpectUntouchedAsync("a");
    }

    [PostgresFact]
    public async Task TransactionScope_ContextIsDisposedFirst_CommitsOnlyIfTheUnsavedMessageWasCleared()
    {
        foreach (var isPooled in new[] { false, true })
        {
            var connection = await postgres.CreateDatabaseAsync();
            await using var app = await ShopApp.StartWithTablesAsync(
                connection,
                isPooled ? services => services.AddDbContextPool<ShopDb>(options => options.UseNpgsql(connection).UseMeshOutbox()) : null);

            await Assert.ThrowsAsync<TransactionAbortedException>(() => RunScopeAsync(app, clears: false));
            await RunScopeAsync(app, clears: true);

            Assert.Equal(1, await app.CreateContext().Orders.CountAsync());
            await app.ExpectUntouchedAsync("a");
        }

        static async Task RunScopeAsync(ShopApp app, bool clears)
        {
            using var scope = new TransactionScope(TransactionScopeAsyncFlowOption.Enabled);
            await using (var services = app.Services.CreateAsyncScope())
            {
                var db = services.ServiceProvider.GetRequiredService<ShopDb>();
                db.Orders.Add(new());
                await db.SaveChangesAsync();
                Send(db, "job");
                if (clears)
                {
                    db.ChangeTracker.Clear();
                }
            }

            scope.Complete();
        }
    }

    [PostgresFact]
    public async Task RollbackToSavepoint_UnsavedMessages_DiscardsOnlyTheLaterMessage()
    {
        await using var app = await StartAsync();
        var db = app.CreateContext();
        await using var transaction = await db.Database.BeginTransactionAsync();
        Send(db, "before");
        await transaction.CreateSavepointAsync("item");
        Send(db, "after");
        await transaction.RollbackToSavepointAsync("item");

        await db.SaveChangesAsync();
        await transaction.CommitAsync();

        await app.ExpectAsync("a", "before");
    }

    [PostgresFact]
    public async Task RollbackToSavepoint_UndoesAnEarlierMessage_RefusesOnlyThatTransaction()
    {
        await using var app = await StartAsync();
        var db = app.CreateContext();
        await using (var own = await db.Database.BeginTransactionAsync())
        {
            await LoseMessageAsync();
            var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => own.CommitAsync());
            Mentions.All(refusal.Message, "a rollback has undone the message", "journal", "CreateSavepoint");
        }

        await db.Database.OpenConnectionAsync();
        await using (var foreign = await db.Database.GetDbConnection().BeginTransactionAsync())
        await using (await db.Database.UseTransactionAsync(foreign))
        {
            var refusal = await Assert.ThrowsAsync<InvalidOperationException>(LoseMessageAsync);
            Mentions.All(refusal.Message, "a rollback has undone the message");
        }

        await using var next = await db.Database.BeginTransactionAsync();
        Send(db, "next");
        await db.SaveChangesAsync();
        await next.CommitAsync();
        await app.ExpectAsync("a", "next");

        async Task LoseMessageAsync()
        {
            Send(db, "lost");
            await db.Database.CurrentTransaction!.CreateSavepointAsync("item");
            await db.SaveChangesAsync();
            await db.Database.CurrentTransaction!.RollbackToSavepointAsync("item");
        }
    }

    [PostgresFact]
    public async Task TransactionScope_MessageIsUnsaved_FailsTheCommitAlsoAfterTheContextIsDisposed()
    {
        await using var app = await StartAsync();

        foreach (var disposes in new[] { false, true })
        {
            var error = await Assert.ThrowsAsync<TransactionAbortedException>(async () =>
            {
                using var scope = new TransactionScope(TransactionScopeAsyncFlowOption.Enabled);
                var db = app.CreateContext();
                db.Orders.Add(new());
                await db.SaveChangesAsync();
                Send(db, "job");
                await (disposes ? db.DisposeAsync() : default);
                scope.Complete();
            });

            Mentions.All(error.InnerException!.Message, "unsaved messages", "SaveChanges");
        }

        Assert.Equal(0, await app.CreateContext().Orders.CountAsync());
    }

    [PostgresFact]
    public async Task SendAsync_InATransaction_IsRefusedUntilTheTransactionHasEnded()
    {
        await using var app = await StartAsync();
        var (db, mesh) = (app.CreateContext(), app.Services.GetRequiredService<IMesh>());
        await using (await db.Database.BeginTransactionAsync())
        {
            var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => SendAsync(mesh, "refused"));
            Mentions.All(refusal.Message, "journal", "db.Messages()", "after the transaction");
        }

        await SendAsync(mesh, "disposed");
        await using var committed = await db.Database.BeginTransactionAsync(System.Data.IsolationLevel.Serializable);
        await Assert.ThrowsAsync<InvalidOperationException>(async () => await mesh.EnqueueAsync<IReceipts>(receipts => receipts.Send(1, default)));
        await Assert.ThrowsAsync<InvalidOperationException>(async () => await mesh.SendAsync(messages => messages.Publish("a", new OrderPlaced("1"))));
        await app.Cluster.Get<IRelay>("b").Send("b"); // a called service is not in the caller's transaction
        await committed.CommitAsync();
        await SendAsync(mesh, "committed");

        await app.ExpectAsync("a", "disposed committed");
        await app.ExpectAsync("b", "sent");
        Assert.Equal(0, await app.QueryAsync("select count(*) from mesh_message where service = 'receipts'"));
    }

    [PostgresFact]
    public async Task SendAsync_AHelperHasBegunATransaction_IsRefusedOnlyInTheScopeOfThatContext()
    {
        await using var app = await StartAsync();
        await using var own = app.Services.CreateAsyncScope();
        await using var other = app.Services.CreateAsyncScope();
        var mesh = own.ServiceProvider.GetRequiredService<IMesh>();

        await using var ofOther = await BeginAsync(other);
        await SendAsync(mesh, "beside");
        await using var transaction = await BeginAsync(own);
        await Assert.ThrowsAsync<InvalidOperationException>(() => SendAsync(mesh, "refused"));
        await app.Cluster.Get<IRelay>("b").Send("b");
        await transaction.CommitAsync();
        await SendAsync(mesh, "committed");

        await app.ExpectAsync("a", "beside committed");
        await app.ExpectAsync("b", "sent");

        static async Task<IDbContextTransaction> BeginAsync(AsyncServiceScope scope) =>
            await scope.ServiceProvider.GetRequiredService<ShopDb>().Database.BeginTransactionAsync();
    }

    [PostgresFact]
    public async Task SendAsync_InAnInterceptorAfterTheTransaction_IsDelivered()
    {
        var (connection, interceptor) = (await postgres.CreateDatabaseAsync(), new SendAfterEnd());
        await using var app = await ShopApp.StartWithTablesAsync(connection, services => services.AddDbContext<ShopDb>(
            options => options.UseNpgsql(connection).AddInterceptors(interceptor).UseMeshOutbox()));
        var db = app.CreateContext();
        interceptor.Mesh = app.Services.GetRequiredService<IMesh>();

        await (await db.Database.BeginTransactionAsync()).RollbackAsync();
        await (await db.Database.BeginTransactionAsync()).CommitAsync();

        await app.ExpectAsync("a", "rolled-back committed");
    }

    private static async Task SendAsync(IMesh mesh, string line) =>
        await mesh.SendAsync(messages => messages.To<IJournal>("a").Send(journal => journal.Add(line)));

    private static void Send(DbContext db, string line) => db.Messages().To<IJournal>("a").Send(journal => journal.Add(line));

    private async Task<ShopApp> StartAsync() => await ShopApp.StartWithTablesAsync(await postgres.CreateDatabaseAsync());

    private sealed class SendAfterEnd : DbTransactionInterceptor
    {
        public IMesh Mesh { get; set; } = null!;

        public override Task TransactionRolledBackAsync(
            DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default) =>
            SendAsync(Mesh, "rolled-back");

        public override Task TransactionCommittedAsync(
            DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default) =>
            SendAsync(Mesh, "committed");
    }
}
