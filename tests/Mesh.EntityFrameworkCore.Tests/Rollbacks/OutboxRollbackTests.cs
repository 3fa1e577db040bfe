using System.Transactions;
using Mesh.EntityFrameworkCore.Tests.Outbox;
using Mesh.EntityFrameworkCore.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Tests.Rollbacks;

/// <summary>Rollbacks outside a key, and what Mesh reports about them.</summary>
public sealed class OutboxRollbackTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private const string SendsByItself = "SendAsync ignores the open transaction";

    [PostgresFact]
    public async Task Save_EntityIsChangedAfterARollback_DiscardsTheMessageAndWarns()
    {
        await using var app = await ShopApp.StartWithoutLevelAsync(await postgres.CreateDatabaseAsync());
        var db = app.CreateContext();
        var order = db.Orders.Add(new() { CustomerName = "a name that is too long" }).Entity;
        await using (await db.Database.BeginTransactionAsync())
        {
            Send(db, "ship");
            await Assert.ThrowsAsync<DbUpdateException>(() => db.SaveChangesAsync());
        }

        order.CustomerName = "declined";
        await db.SaveChangesAsync();

        await app.ExpectUntouchedAsync("a");
        Mentions.Any(app.Log, "Message discarded although its rows are saved", "journal");
    }

    [PostgresFact]
    public async Task Save_StrategyRetries_KeepsTheMessageWithAnotherTimestampButNotWithOtherValues()
    {
        var (connection, failure) = (await postgres.CreateDatabaseAsync(), new TransientFailure(FailingStep.Commit));
        await using var app = await ShopApp.StartWithoutLevelAsync(
            connection, services => services.AddDbContext<ShopDb, StampedDb>(options => failure.Configure(options, connection)));

        foreach (var secondName in new[] { "declined", "paid" })
        {
            var db = app.CreateContext();
            var (order, attempts) = (db.Orders.Add(new()).Entity, 0);
            failure.Arm();
            await db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
            {
                await using var transaction = await db.Database.BeginTransactionAsync();
                order.CustomerName = ++attempts == 1 ? "paid" : secondName;
                if (attempts == 1)
                {
                    Send(db, $"then-{secondName}");
                }

                await db.SaveChangesAsync(acceptAllChangesOnSuccess: false);
                await transaction.CommitAsync();
            });
        }

        await app.ExpectAsync("a", "then-paid");
        Mentions.Any(app.Log, "Message discarded although its rows are saved", "journal");
    }

    [PostgresFact]
    public async Task Save_RetriedByHandWithAnotherTimestamp_KeepsTheMessage()
    {
        var connection = await postgres.CreateDatabaseAsync();
        await using var app = await ShopApp.StartWithoutLevelAsync(
            connection, services => services.AddDbContext<ShopDb, StampedDb>(options => options.UseNpgsql(connection).UseMeshOutbox()));
        var db = app.CreateContext();
        db.Orders.Add(new());
        await using (await db.Database.BeginTransactionAsync())
        {
            Send(db, "event");
            await db.SaveChangesAsync(acceptAllChangesOnSuccess: false);
        }

        await db.SaveChangesAsync();

        await app.ExpectAsync("a", "event");
        Mentions.Any(app.Log, "Message kept after a rollback", "journal", "Order");
    }

    [PostgresFact]
    public async Task Save_AfterARollback_DiscardsTheMessageIfATextTokenOrAComplexCollectionDiffers()
    {
        var connection = await postgres.CreateDatabaseAsync();
        await using var app = await ShopApp.StartWithoutLevelAsync(
            connection, services => services.AddDbContext<ShopDb, ParcelDb>(options => options.UseNpgsql(connection).UseMeshOutbox()));

        await SaveTwiceAsync("status", parcel => parcel.Status = "failed");
        await SaveTwiceAsync("value", parcel => parcel.Stops[0].City = "Bonn");
        await SaveTwiceAsync("count", parcel => parcel.Stops.Add(new()));
        await SaveTwiceAsync("same", _ => { });

        await app.ExpectAsync("a", "same");

        async Task SaveTwiceAsync(string message, Action<Parcel> change)
        {
            var db = app.CreateContext();
            var parcel = db.Add(new Parcel()).Entity;
            await using (await db.Database.BeginTransactionAsync())
            {
                Send(db, message);
                await db.SaveChangesAsync(acceptAllChangesOnSuccess: false);
            }

            change(parcel);
            await db.SaveChangesAsync();
        }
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
    public async Task RollbackToSavepoint_UnsavedMessages_DiscardsTheLaterAndWarnsOfALostEarlierMessage()
    {
        await using var app = await StartAsync();
        var db = app.CreateContext();
        await using var transaction = await db.Database.BeginTransactionAsync();
        Send(db, "lost");
        await transaction.CreateSavepointAsync("first");
        await db.SaveChangesAsync();
        await transaction.RollbackToSavepointAsync("first");
        Send(db, "before");
        await transaction.CreateSavepointAsync("second");
        Send(db, "after");
        await transaction.RollbackToSavepointAsync("second");

        await db.SaveChangesAsync();
        await transaction.CommitAsync();

        await app.ExpectAsync("a", "before");
        Mentions.Any(app.Log, "Earlier row or message was rolled back", "journal");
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
    public async Task SendAsync_InATransaction_IsDeliveredAndWarns()
    {
        await using var app = await StartAsync();
        var (db, mesh) = (app.CreateContext(), app.Services.GetRequiredService<IMesh>());
        await (await db.Database.BeginTransactionAsync()).CommitAsync();
        await mesh.SendAsync(messages => messages.To<IJournal>("a").Send(journal => journal.Add("1")));
        Assert.DoesNotContain(app.Log, line => line.Contains(SendsByItself, StringComparison.Ordinal));

        await using (await db.Database.BeginTransactionAsync())
        {
            await mesh.SendAsync(messages => messages.To<IJournal>("a").Send(journal => journal.Add("2")));
        }

        await using (await db.Database.BeginTransactionAsync(System.Data.IsolationLevel.Serializable))
        {
            await mesh.SendAsync(messages => messages.To<IMisspelled>("a").Send(journal => journal.Add("3")));
        }

        await app.ExpectAsync("a", "1 2");
        Mentions.Any(app.Log, SendsByItself, "journal", "db.Messages()");
        Mentions.Any(app.Log, SendsByItself, "jornal");
    }

    private static void Send(DbContext db, string line) => db.Messages().To<IJournal>("a").Send(journal => journal.Add(line));

    private async Task<ShopApp> StartAsync() => await ShopApp.StartWithTablesAsync(await postgres.CreateDatabaseAsync());

    public sealed class Parcel
    {
        public Guid Id { get; set; }

        public string Status { get; set; } = "paid";

        public List<Halt> Stops { get; init; } = [new()];
    }

    public sealed class Halt
    {
        public string City { get; set; } = "Kiel";
    }

    public sealed class ParcelDb(DbContextOptions<ParcelDb> options) : ShopDb(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            base.OnModelCreating(modelBuilder);
            modelBuilder.Entity<Parcel>().Property(parcel => parcel.Status).IsConcurrencyToken();
            modelBuilder.Entity<Parcel>().ComplexCollection(parcel => parcel.Stops, stops => stops.ToJson());
        }
    }

    /// <summary>Gives its orders a later timestamp, a higher version and new concurrency stamps in each save.</summary>
    public sealed class StampedDb(DbContextOptions<StampedDb> options) : ShopDb(options)
    {
        private int _saves;

        public override Task<int> SaveChangesAsync(bool acceptAllChangesOnSuccess, CancellationToken cancellationToken = default)
        {
            foreach (var order in ChangeTracker.Entries<Order>())
            {
                order.Property("SavedAt").CurrentValue = DateTime.UnixEpoch.AddDays(++_saves);
                order.Property("Stamp").CurrentValue = Guid.NewGuid();
                order.Property("TextStamp").CurrentValue = Guid.NewGuid().ToString();
                order.Property("Version").CurrentValue = _saves;
            }

            return base.SaveChangesAsync(acceptAllChangesOnSuccess, cancellationToken);
        }

        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            base.OnModelCreating(modelBuilder);
            modelBuilder.Entity<Order>().Property<DateTime>("SavedAt");
            modelBuilder.Entity<Order>().Property<Guid>("Stamp").IsConcurrencyToken();
            modelBuilder.Entity<Order>().Property<string>("TextStamp").IsConcurrencyToken();
            modelBuilder.Entity<Order>().Property<int>("Version").IsConcurrencyToken();
        }
    }
}
