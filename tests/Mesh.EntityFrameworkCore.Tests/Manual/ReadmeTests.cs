using System.Collections.Concurrent;
using System.Net;
using Mesh.EntityFrameworkCore.Tests.Support;
using Mesh.Transport;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.EntityFrameworkCore.Tests.Manual;

public sealed class ReadmeTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    [PostgresFact]
    public async Task Example_OneSaleViolatesAConstraint_StoresAndShipsOnlyTheOtherSale()
    {
        var connectionString = await postgres.CreateDatabaseAsync();
        await using var db = new ShopDb(new DbContextOptionsBuilder<ShopDb>().UseNpgsql(connectionString).Options);
        await db.Database.EnsureCreatedAsync();
        var duplicate = db.Orders.Add(new("taken", DateTimeOffset.UnixEpoch)).Entity;
        await db.SaveChangesAsync();
        var carrier = new Carrier();
        using var ports = new HeldPorts(); // the default ports may be those of another test
        await using var app = Build(connectionString, carrier, ports.HoldFree(IPAddress.Loopback));
        await app.StartAsync();
        using var http = app.GetTestClient();

        var failure = await Assert.ThrowsAsync<MeshException>(
            async () => await app.Services.GetRequiredService<IMesh>().Get<IStock>("tea").Sell(duplicate));
        using var response = await http.PostAsJsonAsync("/products/tea/orders", duplicate with { Id = "new" });
        await Eventually.Async(() => Task.FromResult(!carrier.Shipped.IsEmpty), () => "nothing was shipped", TimeSpan.FromMinutes(1));

        Assert.Equal(Outcome.HandlerFailed, failure.Outcome);
        Assert.Equal("99", await response.Content.ReadAsStringAsync());
        Assert.Equal(2, await db.Orders.CountAsync());
        Assert.Equal("new", Assert.Single(carrier.Shipped).Value.Id);
        Assert.Equal(0, await Outbox.ShopApp.QueryAsync(connectionString, "select count(*) from mesh_message where key = 'taken'"));
        Assert.Equal(0, await Outbox.ShopApp.QueryAsync(connectionString, "select count(*) from mesh_state where key = 'taken'"));
        await app.StopAsync();
    }

    private static WebApplication Build(string connectionString, ICarrier carrier, int port)
    {
        var builder = WebApplication.CreateBuilder();
        builder.WebHost.UseTestServer();
        builder.Logging.ClearProviders();
        builder.Configuration.AddInMemoryCollection(
        [
            new("Mesh:Node:Hostname", "127.0.0.1"),
            new("Mesh:Node:Port", $"{port}"),
            new("Mesh:Node:DataPort", "0"),
            new("Petabridge:Cmd:Port", "0"),
            new("Mesh:Requests:DefaultDeadline", "30s"),
        ]);

        // recipe: README.md
        builder.Services.AddSingleton(carrier).AddDbContextPool<ShopDb>(options => options.UseNpgsql(connectionString));
        builder.AddMesh(mesh => mesh
            .UsePostgresCluster(connectionString).UseDbContext<ShopDb>()
            .AddService<IStock, StockService>().AddWorkflow<IShipping, Shipping>());

        var app = builder.Build();
        app.UseMeshProblemDetails();   // an overloaded key answers with status 429 and Retry-After
        app.MapPost("/products/{sku}/orders", (string sku, Order order, IMesh mesh, CancellationToken aborted) =>
            mesh.Get<IStock>(sku).Sell(order, aborted));
        // end recipe
        return app;
    }

    private sealed class Carrier : ICarrier
    {
        public ConcurrentDictionary<string, Order> Shipped { get; } = [];

        public Task ShipAsync(Order order, string idempotencyKey)
        {
            Shipped[idempotencyKey] = order;
            return Task.CompletedTask;
        }
    }
}
