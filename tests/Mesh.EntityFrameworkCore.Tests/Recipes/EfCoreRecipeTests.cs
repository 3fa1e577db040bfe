using System.Collections.Concurrent;
using System.Net;
using Mesh.EntityFrameworkCore.Tests.Support;
using Mesh.Transport;
using Mesh.Workflows;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Npgsql;
using static Mesh.EntityFrameworkCore.Tests.Outbox.ShopApp;

namespace Mesh.EntityFrameworkCore.Tests.Recipes;

public sealed class EfCoreRecipeTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private readonly ConcurrentQueue<string> _received = new();

    [MeshService("journal")]
    public interface IJournal
    {
        [On<OrderPlaced>]
        ValueTask OnOrder(OrderPlaced order);

        [On<InvoiceIssued>]
        ValueTask OnInvoice(InvoiceIssued invoice);
    }

    [PostgresFact]
    public async Task Orders_FromTheEndpointAndFromAdoNet_AreStoredAndShipped()
    {
        var connectionString = await postgres.CreateDatabaseAsync();
        using var ports = new HeldPorts(); // the default ports may be those of another test
        var builder = CreateBuilder(ports);
        Orders.AddShopDb(builder.Services, connectionString);
        builder.Services.AddSingleton(_received).AddSingleton(_ => NpgsqlDataSource.Create(connectionString)).AddSingleton<OrderWriter>();
        builder.AddMesh(mesh => mesh
            .UsePostgresCluster(connectionString).AddWorkflow<IShipping, Shipping>().AddService<IJournal, JournalService>());
        await using var app = builder.Build();
        Orders.MapOrders(app);
        await app.StartAsync();
        await CreateTablesAsync<ShopDb>(app.Services);
        using var http = app.GetTestClient();

        using var response = await http.PostAsJsonAsync("/orders", new Order("1", "Oslo"));
        await app.Services.GetRequiredService<OrderWriter>().PlaceAsync(new("2", "Rome"));

        await Eventually.Async(() => _received.Count >= 3, () => string.Join(", ", _received), TimeSpan.FromMinutes(1));
        Assert.Equal(["order 1", "shipped to Oslo", "shipped to Rome"], _received.Order());
        Assert.Equal(2, await QueryAsync(connectionString, "select count(*) from \"Orders\""));
        await app.StopAsync();
    }

    [PostgresFact]
    public Task InvoiceWriter_WithoutRetries_PublishesTheGeneratedKey() => AssertOneInvoiceAsync(retried: null);

    [PostgresFact]
    public Task InvoiceWriter_SecondSaveIsRetried_PublishesTheKeyOnce() => AssertOneInvoiceAsync(FailingStep.Save);

    [PostgresFact]
    public Task InvoiceWriter_CommitIsRetried_PublishesTheKeyOnce() => AssertOneInvoiceAsync(FailingStep.Commit);

    [PostgresFact]
    public async Task Shelf_RegisteredInAHost_StoresTheRow()
    {
        var connectionString = await postgres.CreateDatabaseAsync();
        using var ports = new HeldPorts();
        var builder = CreateBuilder(ports);
        // recipe: docs/reference/transactions.md
        builder.Services.AddDbContextPool<WarehouseDb>(options => options.UseNpgsql(connectionString));
        builder.AddMesh(mesh => mesh
            .UsePostgresCluster(connectionString)
            .UseDbContext<WarehouseDb>()
            .AddService<IShelf, ShelfService>());
        // end recipe
        await using var app = builder.Build();
        await app.StartAsync();
        await CreateTablesAsync<WarehouseDb>(app.Services);

        await app.Services.GetRequiredService<IMesh>().Get<IShelf>("apple").Withdraw(3);

        Assert.Equal(1, await QueryAsync(connectionString, "select count(*) from \"Withdrawals\" where \"Count\" = 3"));
        await app.StopAsync();
    }

    [PostgresFact]
    public async Task Shelf_InATestCluster_StoresTheRow()
    {
        var connectionString = await postgres.CreateDatabaseAsync();
        await using var db = new WarehouseDb(new DbContextOptionsBuilder<WarehouseDb>().UseNpgsql(connectionString).Options);
        await db.Database.EnsureCreatedAsync();

        // recipe: docs/reference/transactions.md
        await using var cluster = await MeshTestCluster.StartAsync(
            nodes: 1,
            TimeProvider.System,
            mesh => mesh
                .UseDbContext<WarehouseDb>()
                .AddService<IShelf, ShelfService>(),
            new MeshTestOptions
            {
                Hocon = $"mesh.state.postgres = \"{connectionString}\"",
                Services = services => services.AddDbContextPool<WarehouseDb>(options => options.UseNpgsql(connectionString)),
            });

        await cluster.Get<IShelf>("apple").Withdraw(2);
        // end recipe

        var stored = await db.Withdrawals.SingleAsync();
        Assert.Equal(("apple", 2), (stored.Sku, stored.Count));
    }

    [PostgresFact]
    public async Task Audit_Record_StoresTheRow()
    {
        var connectionString = await postgres.CreateDatabaseAsync();
        await QueryAsync(connectionString, "create table audit (account text, text text)");
        await using var cluster = await StartClusterAsync(
            connectionString,
            mesh => mesh.AddService<IAudit, AuditService>(),
            services => services.AddSingleton(_ => NpgsqlDataSource.Create(connectionString)));

        await cluster.Get<IAudit>("anna").Record("opened");

        Assert.Equal(1, await QueryAsync(connectionString, "select count(*) from audit where account = 'anna' and text = 'opened'"));
    }

    private static WebApplicationBuilder CreateBuilder(HeldPorts ports)
    {
        var builder = WebApplication.CreateBuilder();
        builder.WebHost.UseTestServer();
        builder.Logging.ClearProviders();
        builder.Configuration.AddInMemoryCollection(
        [
            new("Mesh:Node:Hostname", "127.0.0.1"),
            new("Mesh:Node:Port", $"{ports.HoldFree(IPAddress.Loopback)}"),
            new("Mesh:Node:DataPort", "0"),
            new("Petabridge:Cmd:Port", "0"),
            new("Mesh:Drain:Announce", "0ms"),
            new("Mesh:Requests:DefaultDeadline", "30s"),
        ]);
        return builder;
    }

    private static async Task CreateTablesAsync<TContext>(IServiceProvider services)
        where TContext : DbContext
    {
        await using var scope = services.CreateAsyncScope();
        Assert.True(await scope.ServiceProvider.GetRequiredService<TContext>().Database.EnsureCreatedAsync());
    }

    private async Task AssertOneInvoiceAsync(FailingStep? retried)
    {
        var connectionString = await postgres.CreateDatabaseAsync();
        var failure = new TransientFailure(retried);
        await using var cluster = await StartClusterAsync(
            connectionString,
            mesh => mesh.AddService<IJournal, JournalService>(),
            services => services.AddDbContext<BillingDb>(options => failure.Configure(options, connectionString)));
        await CreateTablesAsync<BillingDb>(cluster.Nodes[0].Services);
        await using var scope = cluster.Nodes[0].Services.CreateAsyncScope();
        var db = scope.ServiceProvider.GetRequiredService<BillingDb>();

        failure.Arm();
        await new InvoiceWriter(db).IssueAsync(new());
        await cluster.WaitUntilIdleAsync();

        Assert.False(failure.IsPending);
        Assert.Equal([$"invoice {(await db.Invoices.AsNoTracking().SingleAsync()).Id}"], _received);
    }

    private Task<MeshTestCluster> StartClusterAsync(
        string connectionString, Action<MeshBuilder> configure, Action<IServiceCollection> add) =>
        MeshTestCluster.StartAsync(1, TimeProvider.System, configure, new()
        {
            Hocon = $"{InPostgres(connectionString)}\nmesh.requests.default-deadline = 30s",
            Services = services => add(services.AddSingleton(_received)),
        });

    private sealed class JournalService(ConcurrentQueue<string> received) : IJournal
    {
        public ValueTask OnOrder(OrderPlaced order) => Note($"order {order.Id}");

        public ValueTask OnInvoice(InvoiceIssued invoice) => Note($"invoice {invoice.Id}");

        private ValueTask Note(string text)
        {
            received.Enqueue(text);
            return default;
        }
    }

    private sealed class Shipping(ConcurrentQueue<string> received) : IWorkflowDefinition<Order>
    {
        public Task RunAsync(IWorkflowContext context, Order input, CancellationToken cancellationToken) => context.StepAsync(
            "ship",
            _ =>
            {
                received.Enqueue($"shipped to {input.Address}");
                return Task.CompletedTask;
            },
            cancellationToken: cancellationToken);
    }
}
