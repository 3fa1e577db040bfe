using System.Collections.Concurrent;
using Dapper;
using Mesh.EntityFrameworkCore.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Tests.Tables;

/// <summary>
/// A test cluster with the stock services. Mesh's tables are in the schema <c>runtime</c>, and the application's in <c>public</c>.
/// </summary>
public sealed class StockCluster : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private StockCluster(string connectionString) => ConnectionString = connectionString;

    public string ConnectionString { get; }

    public Scripts Scripts { get; } = new();

    public ConcurrentQueue<string> Log { get; } = [];

    public MeshTestCluster Cluster { get; private set; } = null!;

    /// <summary>Creates the tables in an empty database, and starts the cluster.</summary>
    /// <param name="connectionString">Leads to the database.</param>
    /// <param name="addDatabase">Registers the context and the data source; null for <see cref="AddPooledWithRetries"/>.</param>
    /// <param name="configure">Adds to the node.</param>
    /// <param name="clock">The test's clock; null for real time.</param>
    /// <param name="meshConnectionString">Mesh's connection string; null to use the schema <c>runtime</c> of the same database.</param>
    public static async Task<StockCluster> StartAsync(
        string connectionString, Action<IServiceCollection>? addDatabase = null, Action<MeshBuilder>? configure = null,
        TimeProvider? clock = null, string? meshConnectionString = null)
    {
        var stock = new StockCluster(connectionString);
        await stock.QueryAsync<int>(StockDb.Schema);
        stock.Cluster = await MeshTestCluster.StartAsync(
            1,
            clock ?? TimeProvider.System,
            mesh =>
            {
                mesh.AddService<IStock, StockService>().AddService<ILedger, LedgerService>().AddService<IHooked, HookedService>()
                    .AddWorkflow<IRestock, RestockWorkflow>()
                    .UseDbContext<StockDb>();
                configure?.Invoke(mesh);
            },
            new()
            {
                Hocon = $"mesh.state.postgres = \"{meshConnectionString ?? $"{connectionString};Search Path=runtime"}\"",
                Log = stock.Log.Enqueue,
                Services = services =>
                {
                    services.AddSingleton(stock.Scripts).AddScoped<LineRepository>();
                    services.AddSingleton(_ => NpgsqlDataSource.Create(connectionString));
                    (addDatabase ?? (services => AddPooledWithRetries(services, connectionString)))(services);
                },
            });
        return stock;
    }

    /// <summary>The pool is small, so that a connection that is not returned fails later tests.</summary>
    public static void AddPooledWithRetries(IServiceCollection services, string connectionString) => services.AddDbContextPool<StockDb>(
        options => options.UseNpgsql($"{connectionString};Maximum Pool Size=3", npgsql => npgsql.EnableRetryOnFailure()).UseMeshOutbox());

    public IStock Get(string key) => Cluster.Get<IStock>(key);

    public async Task<T?> QueryAsync<T>(string sql, object? parameters = null)
    {
        await using var connection = new NpgsqlConnection($"{ConnectionString};Pooling=false");
        return await connection.ExecuteScalarAsync<T>(sql, parameters);
    }

    public Task<int> CountRowsAsync(string key) => QueryAsync<int>("select count(*) from lines where key = @key", new { key });

    public async Task AssertStoredAsync(string key, int count, int rows) =>
        Assert.Equal((count, rows), (await Get(key).GetCount(), await CountRowsAsync(key)));

    /// <summary>Waits for background work to reach a count, and checks that it has written as many rows.</summary>
    public async Task AssertEventuallyStoredAsync(string key, int count)
    {
        await Eventually.Async(async () => await Get(key).GetCount() >= count, () => string.Join('\n', Log.TakeLast(10)), Patience);
        await AssertStoredAsync(key, count, rows: count);
    }

    /// <summary>Ends a backend, and waits until it is gone.</summary>
    public Task TerminateAsync(int process) => Eventually.Async(
        async () => await QueryAsync<bool?>($"select pg_terminate_backend(pid) from pg_stat_activity where pid = {process}") is null,
        () => "the backend is still running",
        Patience);

    public ValueTask DisposeAsync() => Cluster.DisposeAsync();
}

/// <summary>One cluster for the tests of a class. Each test uses its own keys.</summary>
public sealed class StockFixture : IAsyncLifetime
{
    private readonly SharedPostgres _postgres = new();

    public StockCluster Stock { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        if (PostgresServer.Missing is null)
        {
            await _postgres.InitializeAsync();
            Stock = await StockCluster.StartAsync(await _postgres.CreateDatabaseAsync());
        }
    }

    public async Task DisposeAsync()
    {
        if (Stock is not null)
        {
            await Stock.DisposeAsync();
        }

        await _postgres.DisposeAsync();
    }
}

/// <summary>The tests that share a <see cref="StockFixture"/>.</summary>
[CollectionDefinition(Name)]
public sealed class StockTests : ICollectionFixture<StockFixture>
{
    public const string Name = "Stock";
}
