using Mesh.EntityFrameworkCore.Tests.Outbox;
using Mesh.EntityFrameworkCore.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Tests.Rollbacks;

/// <summary>A transaction outside a key is repeated after its save has failed.</summary>
public sealed class RetriedSaveTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    [PostgresTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Save_RepeatedAfterAConflictOrCancellation_RefusesTheChangeThatAnInterceptorHasMade(bool isCanceled)
    {
        using var cancellation = new CancellationTokenSource();
        var (connection, audit) = (await postgres.CreateDatabaseAsync(), new Audit(isCanceled ? cancellation : null));
        await using var app = await ShopApp.StartWithTablesAsync(
            connection,
            services => services.AddDbContext<ShopDb, BillDb>(
                options => options.UseNpgsql(connection).AddInterceptors(audit).UseMeshOutbox()));
        await app.QueryAsync("""insert into shop."Bill" ("Id", "IsPaid", "Version") values (1, false, 1)""");
        var db = app.CreateContext();
        var bill = await db.Set<Bill>().SingleAsync();
        await app.QueryAsync("""update shop."Bill" set "Version" = 2""");

        await using (await db.Database.BeginTransactionAsync())
        {
            db.Messages().To<IJournal>("a").Send(journal => journal.Add("paid"));
            var failure = await Record.ExceptionAsync(() => db.SaveChangesAsync(cancellation.Token));
            Assert.IsAssignableFrom(isCanceled ? typeof(OperationCanceledException) : typeof(DbUpdateConcurrencyException), failure);
        }

        db.Entry(bill).OriginalValues.SetValues((await db.Entry(bill).GetDatabaseValuesAsync())!);
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => db.SaveChangesAsync());

        Mentions.All(refusal.Message, "Cannot save Bill", "journal");
        await app.ExpectUntouchedAsync("a");
    }

    [PostgresFact]
    public async Task Payment_SaveIsRetriedWithAClearedContext_StoresOneJob()
    {
        var (connection, failure) = (await postgres.CreateDatabaseAsync(), new TransientFailure(FailingStep.Save));
        await using var app = await ShopApp.StartWithTablesAsync(
            connection, services => services.AddDbContext<ShopDb, BillDb>(options => failure.Configure(options, connection)));
        await app.QueryAsync("""insert into shop."Bill" ("Id", "IsPaid", "Version") values (1, false, 1)""");
        var db = app.CreateContext();

        failure.Arm();
        await Payments.PayAsync(db, 1);

        Assert.False(failure.IsPending);
        Assert.True(await db.Set<Bill>().AnyAsync(row => row.IsPaid));
        Assert.Equal(1, await app.QueryAsync("select count(*) from mesh_message where service = 'receipts'"));
    }

    public sealed class BillDb(DbContextOptions<BillDb> options) : ShopDb(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            base.OnModelCreating(modelBuilder);
            modelBuilder.Entity<Bill>().Property<int>("Version").IsConcurrencyToken();
            modelBuilder.Entity<Bill>().Property<string?>("ModifiedBy");
        }
    }

    /// <summary>Changes an entity after the outbox has seen the start of the save.</summary>
    private sealed class Audit(CancellationTokenSource? toCancel) : SaveChangesInterceptor
    {
        public override async ValueTask<InterceptionResult<int>> SavingChangesAsync(
            DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
        {
            eventData.Context!.ChangeTracker.Entries<Bill>().Single().Property("ModifiedBy").CurrentValue = "clerk";
            await (toCancel?.CancelAsync() ?? Task.CompletedTask);
            return result;
        }
    }
}
