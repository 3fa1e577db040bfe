using Dapper;
using Mesh.EntityFrameworkCore.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Tests.Tables;

/// <summary>The ways to register a context, and the setups that are refused.</summary>
public sealed class TableSetupTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    [PostgresFact]
    public Task AddDbContext_WithTheOutbox_WritesInTheCommit() =>
        AssertWorksAsync((services, database) => services.AddDbContext<StockDb>(options => options.UseNpgsql(database).UseMeshOutbox()));

    [PostgresFact]
    public Task PooledFactory_WithAutoPrepare_WritesInTheCommit() => AssertWorksAsync((services, database) =>
        services.AddPooledDbContextFactory<StockDb>(options =>
            options.UseNpgsql($"{database};Max Auto Prepare=20;Auto Prepare Min Usages=1")));

#if !LOWEST_DEPENDENCIES
    [PostgresFact]
    public Task AspireRegistration_WritesInTheCommit() => AssertWorksAsync((services, database) =>
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Configuration.AddInMemoryCollection([new("ConnectionStrings:stock", database)]);
        var before = builder.Services.Count;
        builder.AddNpgsqlDbContext<StockDb>("stock");
        foreach (var registration in builder.Services.Skip(before))
        {
            services.Add(registration);
        }
    });
#endif

    [PostgresFact]
    public async Task Filter_TurnsADeadlockIntoARefusalOrHidesIt_TheMethodRunsAgain()
    {
        await using var stock =
            await StockCluster.StartAsync(await postgres.CreateDatabaseAsync(), configure: mesh => mesh.AddFilter<ErrorFilter>());
        var (refused, hidden) = (stock.Scripts.Add(DeadlockOnceAsync), stock.Scripts.Add(DeadlockOnceAsync));

        await stock.Get(refused).Change();
        await stock.Cluster.Get<ILedger>(hidden).Write();

        await stock.AssertStoredAsync(refused, count: 1, rows: 1);
        Assert.Equal(1, await stock.CountRowsAsync(hidden));

        static async Task DeadlockOnceAsync(Run run) => await (await run.Transaction.GetAsync()).Connection!.ExecuteAsync(
            run.Attempt == 1 ? TableFailureTests.RaiseDeadlock : $"insert into lines (key) values ('{run.Key}')");
    }

    [PostgresFact]
    public async Task TestClock_ReminderIsDue_SettleWaitsForItsRow()
    {
        var clock = new FakeTimeProvider(new(2027, 1, 2, 12, 0, 0, TimeSpan.Zero));
        await using var stock = await StockCluster.StartAsync(await postgres.CreateDatabaseAsync(), clock: clock);
        var key = stock.Scripts.Add(run => run.SaveLineAsync());
        await stock.Get(key).Change();
        await stock.Get(key).RemindToChange(TimeSpan.FromHours(1));

        clock.Advance(TimeSpan.FromHours(1));
        await stock.Cluster.Settle();

        await stock.AssertStoredAsync(key, count: 2, rows: 2);
    }

    [PostgresFact]
    public async Task Write_ContextUsesAnotherMeshDatabase_IsRefused()
    {
        var (own, other) = (await postgres.CreateDatabaseAsync(), await postgres.CreateDatabaseAsync());
        await (await StockCluster.StartAsync(other)).DisposeAsync();
        await using var stock = await StockCluster.StartAsync(own, services => StockCluster.AddPooledWithRetries(services, other));
        var key = stock.Scripts.Add(run => run.SaveLineAsync());

        var failure = await Assert.ThrowsAsync<MeshException>(async () => await stock.Get(key).Change());

        Mentions.All(failure.Message, new NpgsqlConnectionStringBuilder(other).Database!, new NpgsqlConnectionStringBuilder(own).Database!);
        await using var connection = new NpgsqlConnection($"{other};Pooling=false");
        Assert.Equal((0, 0), (await stock.Get(key).GetCount(), await connection.ExecuteScalarAsync<int>("select count(*) from lines")));
    }

    [PostgresFact]
    public async Task Write_RoleCannotUseMeshTables_IsRefused()
    {
        var database = await postgres.CreateDatabaseAsync();
        await using var stock =
            await StockCluster.StartAsync(database, services => StockCluster.AddPooledWithRetries(services, $"{database};Username=clerk"));
        await stock.QueryAsync<int>("create role clerk login; grant all on lines to clerk");
        var key = stock.Scripts.Add(run => run.SaveLineAsync());

        var failure = await Assert.ThrowsAsync<MeshException>(async () => await stock.Get(key).Change());

        Mentions.All(failure.Message, "clerk", "--state-schema");
        await stock.AssertStoredAsync(key, count: 0, rows: 0);
    }

    [PostgresFact]
    public async Task SaveOverride_RetriesAfterAConflict_StoresEachRowOnce()
    {
        var database = await postgres.CreateDatabaseAsync();
        await using var stock = await StockCluster.StartAsync(
            database, services => services.AddDbContext<StockDb>(options => options.UseNpgsql(database)).AddScoped<StockDb, RetryingDb>());
        var key = stock.Scripts.Add(run =>
        {
            run.AddLine();
            run.Db.Remove(new Line { Id = int.MaxValue, Key = "already deleted" });
            return Task.CompletedTask;
        });

        await stock.Get(key).Change();

        await stock.AssertStoredAsync(key, count: 1, rows: 1);
    }

    [PostgresFact]
    public async Task Start_ContextIsTransient_IsRefused()
    {
        var database = await postgres.CreateDatabaseAsync();

        var refusal = await Assert.ThrowsAsync<MeshConfigurationException>(() => StockCluster.StartAsync(
            database, services => services.AddDbContext<StockDb>(options => options.UseNpgsql(database), ServiceLifetime.Transient)));

        Mentions.Any(refusal.Faults, "not scoped");
    }

    [Fact]
    public async Task Start_StoreIsNotPostgres_IsRefused()
    {
        var directory = Path.Combine(Path.GetTempPath(), Guid.NewGuid().ToString("N")).Replace('\\', '/'); // never created
        var sqlite = $"mesh.state.directory = \"{directory}\"";
        foreach (var hocon in new[] { "", "mesh.state.store = memory", sqlite })
        {
            var refusal = await RefuseAsync(mesh => mesh.AddService<ILedger, LedgerService>(), hocon);

            Mentions.All(Assert.Single(refusal.Faults), "LedgerService", "PostgreSQL", "mesh.state.postgres");
        }
    }

    [PostgresFact]
    public async Task Start_RegistrationIsMissing_IsRefused()
    {
        var hocon = $"mesh.state.postgres = \"{await postgres.CreateDatabaseAsync()}\"";

        Mentions.Any((await RefuseAsync(mesh => mesh.AddService<IHooked, HookedService>(), hocon)).Faults, "mesh.UseDbContext<StockDb>");
        Mentions.Any(
            (await RefuseAsync(mesh => mesh.AddService<IHooked, HookedService>().UseDbContext<StockDb>(), hocon)).Faults, "AddDbContext");
        Mentions.Any((await RefuseAsync(mesh => mesh.AddService<ILedger, LedgerService>(), hocon)).Faults, "NpgsqlDataSource");
        Mentions.Any(
            (await RefuseAsync(mesh => mesh.AddService<IHooked, TwoContexts>().UseDbContext<StockDb>(), hocon)).Faults, "one connection");
    }

    /// <summary>Checks a commit, a rollback and a repeated method, several times on the same connections.</summary>
    internal static async Task AssertWorksAsync(StockCluster stock)
    {
        var key = stock.Scripts.Add(async run =>
        {
            run.AddLine();
            await (run.Attempt < 6 ? run.Db.SaveChangesAsync() : Task.CompletedTask); // later, Mesh's save is the first write
            Assert.NotEqual(2, run.Attempt);
            await (run.Attempt == 3 ? run.Db.Database.ExecuteSqlRawAsync(TableFailureTests.RaiseDeadlock) : Task.CompletedTask);
        });

        await stock.Get(key).Change();
        await Assert.ThrowsAsync<MeshException>(async () => await stock.Get(key).Change());
        await stock.Get(key).Change();
        await stock.Get(key).SendChanges(4);

        await stock.AssertEventuallyStoredAsync(key, 6);
    }

    private static Task<MeshConfigurationException> RefuseAsync(Action<MeshBuilder> configure, string hocon) =>
        Assert.ThrowsAsync<MeshConfigurationException>(() => MeshTestCluster.StartAsync(
            1, TimeProvider.System, configure, new() { Hocon = hocon, Services = services => services.AddSingleton(new Scripts()) }));

    private async Task AssertWorksAsync(Action<IServiceCollection, string> register)
    {
        var database = await postgres.CreateDatabaseAsync();
        await using var stock = await StockCluster.StartAsync(database, services => register(services, database));
        await AssertWorksAsync(stock);
    }

    public sealed class ErrorFilter : IMeshFilter
    {
        public async ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next)
        {
            try
            {
                await next(call);
            }
            catch (PostgresException)
            {
                if (call.Service == "stock")
                {
                    throw MeshException.Refused("database", "The database has failed.");
                }
            }
        }
    }

    public sealed class RetryingDb(DbContextOptions<StockDb> options) : StockDb(options)
    {
        public override async Task<int> SaveChangesAsync(CancellationToken cancellationToken = default)
        {
            try
            {
                return await base.SaveChangesAsync(cancellationToken);
            }
            catch (DbUpdateConcurrencyException conflict)
            {
                await conflict.Entries.Single().ReloadAsync(cancellationToken);
                return await base.SaveChangesAsync(cancellationToken);
            }
        }
    }

    public sealed class TwoContexts(IMeshDb<StockDb> first, IMeshDb<DbContext> second) : IHooked
    {
        public ValueTask Touch() => first.Context == second.Context ? default : throw new InvalidOperationException();
    }
}
