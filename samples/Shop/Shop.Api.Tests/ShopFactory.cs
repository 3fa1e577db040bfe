using Mesh;
using Mesh.Tests.Support;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Respawn;
using Shop.Brokers;
using Shop.Catalog;

namespace Shop.Tests;

public sealed class ShopFactory : WebApplicationFactory<Program>, IAsyncLifetime
{
    private readonly PostgresServer _postgres = new();
    private Respawner? _respawner;

    public FakeBroker Broker { get; } = new();

    public Task InitializeAsync() => _postgres.InitializeAsync();

    public async Task ResetAsync()
    {
        await Services.ResetMeshAsync(ResetTablesAsync);
        Broker.Events.Clear();
    }

    async Task IAsyncLifetime.DisposeAsync()
    {
        await DisposeAsync();
        await _postgres.DisposeAsync();
    }

    // Each factory has its own database, which the application's migrations create.
    protected override void ConfigureWebHost(IWebHostBuilder builder) => builder
        .UseSetting("ConnectionStrings:shop", $"{_postgres.ConnectionTo("public")};Database=shop_{Guid.NewGuid():N};Max Auto Prepare=20")
        .ConfigureTestServices(services => services.AddSingleton<IBroker>(Broker));

    private async Task ResetTablesAsync()
    {
        await using var scope = Services.CreateAsyncScope();
        var db = scope.ServiceProvider.GetRequiredService<ShopDb>();
        await db.Database.OpenConnectionAsync();
        var connection = db.Database.GetDbConnection();
        _respawner ??= await Respawner.CreateAsync(
            connection, new() { DbAdapter = DbAdapter.Postgres, SchemasToInclude = ["shop"], TablesToIgnore = ["__EFMigrationsHistory"] });
        await _respawner.ResetAsync(connection);

        db.Products.Add(new Product { Sku = "tea", Name = "Green tea", Price = 4.50m });
        await db.SaveChangesAsync();
    }
}
