using System.Data.Common;
using Mesh.EntityFrameworkCore.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Tests.Tables;

/// <summary>Application code that takes part in Mesh's save, or that saves outside of it.</summary>
public sealed class TableSaveTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    [PostgresFact]
    public async Task DomainEvent_RaisedAfterTheMethodsOwnSave_IsPublished()
    {
        await using var stock = await StockCluster.StartAsync(await postgres.CreateDatabaseAsync());
        var key = stock.Scripts.Add(async run =>
        {
            var pending = new List<Line>();
            run.Db.SavingChanges += (_, _) =>
            {
                run.Db.AddRange(pending);
                pending.Clear();
            };
            await run.SaveLineAsync();
            pending.Add(new() { Key = run.Key });
        });

        await stock.Get(key).Change();

        await stock.AssertStoredAsync(key, count: 1, rows: 2);
    }

    [PostgresFact]
    public async Task SaveOverride_IsOnlySynchronous_IsNotBypassed()
    {
        var database = await postgres.CreateDatabaseAsync();
        await using var stock = await StockCluster.StartAsync(
            database, services => services.AddDbContext<StockDb>(options => options.UseNpgsql(database)).AddScoped<StockDb, KeepingDb>());
        var key = stock.Scripts.Add(async run =>
        {
            run.Db.Remove(await run.Db.Lines.SingleAsync());
            _ = run.Attempt == 1 ? 0 : run.Db.SaveChanges();
        });
        await stock.QueryAsync<int>("insert into lines (key) values (@key)", new { key });

        var failure = await Assert.ThrowsAsync<MeshException>(async () => await stock.Get(key).Change());
        await stock.Get(key).Change();

        Mentions.All(failure.Message, "KeepingDb", "SaveChangesAsync");
        await stock.AssertStoredAsync(key, count: 1, rows: 1);
    }

    [PostgresFact]
    public async Task Dependency_SavesInItsDisposal_StoresNothingOfAFailedMethod()
    {
        var database = await postgres.CreateDatabaseAsync();
        await using var stock = await StockCluster.StartAsync(
            database,
            services => StockCluster.AddPooledWithRetries(services.AddScoped<SavingUnit>(), database),
            mesh => mesh.AddService<IFailing, FailingService>());

        var failure = await Assert.ThrowsAsync<MeshException>(async () => await stock.Cluster.Get<IFailing>("failed").Fail());

        Mentions.All(failure.Message, nameof(TimeZoneNotFoundException));
        Assert.Equal(0, await stock.CountRowsAsync("failed"));
    }

    [PostgresFact]
    public async Task RawQuery_WithItsOwnTag_StillBeginsWithThatTag()
    {
        await using var stock = await StockCluster.StartAsync(await postgres.CreateDatabaseAsync());
        await using var scope = stock.Cluster.Nodes[0].Services.CreateAsyncScope();
        var lines = scope.ServiceProvider.GetRequiredService<StockDb>().Lines;

        var sql = lines.FromSql($"select * from lines").TagWith("first").Where(line => line.Id > 0).TagWith("second").ToQueryString();

        Assert.StartsWith("-- first", sql, StringComparison.Ordinal);
        Mentions.All(sql, "second", "Mesh: raw SQL");
    }

    [PostgresFact]
    public async Task SecondContext_OfTheScopeOrOfAFactory_CanWriteOnlyIfAFactoryHasCreatedIt()
    {
        var database = await postgres.CreateDatabaseAsync();
        await using var stock = await StockCluster.StartAsync(
            database,
            services => services.AddDbContextFactory<StockDb>(options => options.UseNpgsql(database)).AddScoped<DbContext, StockDb>(),
            mesh => mesh.AddService<ITwice, TwiceService>());

        var failure = await Assert.ThrowsAsync<MeshException>(async () => await stock.Cluster.Get<ITwice>("scope").Write());
        await stock.Cluster.Get<ITwice>("factory").Write();

        Mentions.All(failure.Message, "Cannot write through StockDb", "AddDbContext<DbContext, StockDb>");
        Assert.Equal((0, 2), (await stock.CountRowsAsync("scope"), await stock.CountRowsAsync("factory")));
    }

    [PostgresFact]
    public async Task ConnectionInterceptor_RunsSqlThroughTheContext_DoesNotBlockTheSave()
    {
        var database = await postgres.CreateDatabaseAsync();
        await using var stock = await StockCluster.StartAsync(
            database, services => services.AddDbContext<StockDb>(options => options.UseNpgsql(database).AddInterceptors(new SetTenant())));

        await TableSetupTests.AssertWorksAsync(stock);
    }

    [MeshService("failing")]
    public interface IFailing
    {
        ValueTask Fail();
    }

    [MeshService("twice")]
    public interface ITwice
    {
        ValueTask Write();
    }

    public sealed class TwiceService(IMeshDb<StockDb> db, DbContext ofScope, IDbContextFactory<StockDb> factory, MeshKey key) : ITwice
    {
        public async ValueTask Write()
        {
            db.Context.Add(new Line { Key = key.Value });
            await using var ofFactory = await factory.CreateDbContextAsync();
            var second = key.Value == "scope" ? ofScope : ofFactory;
            second.Add(new Line { Key = key.Value });
            await second.SaveChangesAsync();
        }
    }

    public sealed class FailingService(SavingUnit unit, IMeshDb<StockDb> db, MeshKey key) : IFailing
    {
        public ValueTask Fail()
        {
            Assert.Same(unit.Db, db.Context);
            db.Context.Add(new Line { Key = key.Value });
            throw new TimeZoneNotFoundException();
        }
    }

    public sealed class SavingUnit(StockDb db) : IDisposable
    {
        public StockDb Db => db;

        public void Dispose() => db.SaveChanges();
    }

    public sealed class SetTenant : DbConnectionInterceptor
    {
        public override Task ConnectionOpenedAsync(
            DbConnection connection, ConnectionEndEventData eventData, CancellationToken cancellationToken = default) =>
            eventData.Context!.Database.ExecuteSqlRawAsync("set app.tenant = 'north'", cancellationToken);
    }

    /// <summary>Never deletes a row, like a context with soft deletion.</summary>
    public sealed class KeepingDb(DbContextOptions<StockDb> options) : StockDb(options)
    {
        public override int SaveChanges()
        {
            foreach (var entry in ChangeTracker.Entries().Where(entry => entry.State == EntityState.Deleted).ToList())
            {
                entry.State = EntityState.Unchanged;
            }

            return base.SaveChanges();
        }
    }
}
