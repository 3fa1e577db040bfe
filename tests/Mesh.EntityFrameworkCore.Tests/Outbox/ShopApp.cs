using System.Collections.Concurrent;
using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Tests.Outbox;

/// <summary>
/// A node and an application in one real database. The node's clock stands still, so no sweep runs, and only a notification delivers a
/// message.
/// </summary>
internal sealed class ShopApp : IAsyncDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly List<AsyncServiceScope> _scopes = [];
    private int _barriers;

    private ShopApp(string connectionString) => ConnectionString = connectionString;

    public string ConnectionString { get; }

    public FakeTimeProvider Clock { get; } = new(TimeProvider.System.GetUtcNow());

    public ConcurrentQueue<string> Log { get; } = new();

    public MeshTestCluster Cluster { get; private set; } = null!;

    public IServiceProvider Services => Cluster.Nodes[0].Services;

    public IMeshOutbox Outbox => Services.GetRequiredService<IMeshOutbox>();

    /// <param name="connectionString">The database of the application and of the node.</param>
    /// <param name="register">Registers the context; null for <c>AddDbContext</c>.</param>
    /// <param name="store">The node's settings for its store; null for the application's database.</param>
    public static async Task<ShopApp> StartAsync(string connectionString, Action<IServiceCollection>? register = null, string? store = null)
    {
        var app = new ShopApp($"{connectionString};Connection Idle Lifetime=1;Connection Pruning Interval=1");
        register ??= services => services.AddDbContext<ShopDb>(options => options.UseNpgsql(app.ConnectionString).UseMeshOutbox());
        app.Cluster = await MeshTestCluster.StartAsync(
            1,
            app.Clock,
            mesh => mesh.AddContext<Tenant>().AddFilter<TenantFilter>()
                .AddService<IJournal, JournalService>().AddService<IRelay, RelayService>().AddWorkflow<IShipping, ShippingWorkflow>(),
            new() { Services = register, Hocon = store ?? InPostgres(connectionString), Log = app.Log.Enqueue });
        return app;
    }

    /// <summary>Starts the node, and creates the application's tables.</summary>
    public static async Task<ShopApp> StartWithTablesAsync(
        string connectionString, Action<IServiceCollection>? register = null, string? store = null)
    {
        var app = await StartAsync(connectionString, register, store);
        await app.QueryAsync(app.CreateContext().Database.GenerateCreateScript());
        return app;
    }

    public static string InPostgres(string connectionString) => $"mesh.state.postgres = \"\"\"{connectionString}\"\"\"";

    public static DbTransaction Unwrap(IDbContextTransaction transaction) => transaction.GetDbTransaction();

    public static async Task<long> QueryAsync(string connectionString, string sql)
    {
        await using var connection = new NpgsqlConnection($"{connectionString};Pooling=false");
        return await connection.ExecuteScalarAsync<long>(sql);
    }

    public Task<long> QueryAsync(string sql) => QueryAsync(ConnectionString, sql);

    /// <summary>Returns the context of a new scope.</summary>
    public ShopDb CreateContext()
    {
        _scopes.Add(Services.CreateAsyncScope());
        return _scopes[^1].ServiceProvider.GetRequiredService<ShopDb>();
    }

    /// <summary>Waits until the journal of a key has exactly these lines.</summary>
    /// <param name="key">The key.</param>
    /// <param name="lines">The lines, separated by spaces.</param>
    /// <param name="sweeps">Whether the clock runs meanwhile, so that the sweep finds messages without a notification.</param>
    public async Task ExpectAsync(string key, string lines, bool sweeps = false)
    {
        var seen = "";
        await Eventually.Async(
            async () =>
            {
                if (sweeps)
                {
                    Clock.Advance(TimeSpan.FromSeconds(2));
                }

                return (seen = await Cluster.Get<IJournal>(key).Show()) == lines;
            },
            () => $"the journal is \"{seen}\". {string.Join('\n', Log.TakeLast(10))}",
            Timeout);
    }

    /// <summary>Checks that a key has no message and was not notified. A notification would have claimed the key.</summary>
    public async Task ExpectUntouchedAsync(string key)
    {
        var barrier = $"barrier{++_barriers}";
        Task sending;
        using (ExecutionContext.SuppressFlow()) // the test may have an open transaction
        {
            sending = Task.Run(async () => await Cluster.SendAsync(messages => messages.To<IJournal>(barrier).Send(journal => journal.Add("x"))));
        }

        await sending;
        await ExpectAsync(barrier, "x");
        Assert.Equal(0, await QueryAsync(
            $"select (select count(*) from mesh_state where key = '{key}') + (select count(*) from mesh_message where key = '{key}')"));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var scope in _scopes)
        {
            await scope.DisposeAsync();
        }

        await Cluster.DisposeAsync();
    }
}
