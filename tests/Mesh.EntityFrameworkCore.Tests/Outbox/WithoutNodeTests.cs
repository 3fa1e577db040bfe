using Mesh.EntityFrameworkCore.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.EntityFrameworkCore.Tests.Outbox;

/// <summary>The outbox needs the database, and no running node.</summary>
public sealed class WithoutNodeTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    [PostgresFact]
    public async Task Send_BeforeTheFirstNodeHasStarted_IsDeliveredLater()
    {
        var connection = await postgres.CreateDatabaseAsync();
        using (var host = CreateBuilder(connection).AddMesh(mesh => mesh.UsePostgresCluster(connection)).Build())
        {
            var db = host.Services.GetRequiredService<ShopDb>();
            await db.Database.EnsureCreatedAsync();
            await using var transaction = await db.Database.BeginTransactionAsync();
            db.Orders.Add(new());
            await db.SaveChangesAsync();
            db.Messages().Publish("a", new OrderPlaced("1"));
            await db.SaveChangesAsync();
            await transaction.CommitAsync();
            await host.Services.GetRequiredService<IMesh>().SendAsync(messages => Send(messages, "b"));
        }

        await using var app = await ShopApp.StartAsync(connection);
        await app.ExpectAsync("a", "placed-1", sweeps: true);
        await app.ExpectAsync("b", "sent", sweeps: true);
    }

    [PostgresFact]
    public async Task Send_UnstartedHostReusesAMessageId_IsRejected()
    {
        var connection = await postgres.CreateDatabaseAsync();
        await using var app = await ShopApp.StartAsync(connection);
        using var host = CreateBuilder(connection).AddMesh(mesh => mesh.UsePostgresCluster(connection)).Build();
        var mesh = host.Services.GetRequiredService<IMesh>();
        await mesh.SendAsync(messages => Send(messages, "a"), new() { MessageId = "id" });

        var send = mesh.SendAsync(messages => messages.To<IJournal>("a").Send(journal => journal.Record(new("1"))), new() { MessageId = "id" });

        Assert.Equal(Reason.RequestIdReused, (await Assert.ThrowsAsync<MeshException>(send.AsTask)).Reason);
        await app.ExpectAsync("a", "sent", sweeps: true);
    }

    [PostgresFact]
    public async Task Send_FromAProcessWithoutANode_PassesTheChecksOfANode()
    {
        var connection = await postgres.CreateDatabaseAsync();
        using var host = CreateBuilder(connection)
            .AddMeshOutbox(mesh => mesh.UsePostgresCluster(connection).AddContext<Tenant>().AddFilter<TenantFilter>())
            .Build();
        var db = host.Services.GetRequiredService<ShopDb>();
        var acme = db.Messages().WithContext(new Tenant("acme"));
        Send(acme, "acme1");

        var withoutTables = await Assert.ThrowsAsync<InvalidOperationException>(() => db.SaveChangesAsync());
        await using var app = await ShopApp.StartAsync(connection);
        await db.SaveChangesAsync();

        await app.ExpectAsync("acme1", "acme:sent", sweeps: true);
        Mentions.All(withoutTables.Message, "start a node", "--state-schema");
        Assert.Empty(host.Services.GetServices<IHostedService>());
        Assert.Equal(Reason.Forbidden, Assert.Throws<MeshException>(() => Send(acme, "globex1")).Reason);
        Assert.Throws<ArgumentException>(() => Send(acme, "acme1", new string('x', 2_000_000)));

        db.Database.SetConnectionString(await postgres.CreateDatabaseAsync());
        Send(acme, "acme1");
        Mentions.All((await Assert.ThrowsAsync<DbUpdateException>(() => db.SaveChangesAsync())).Message, "has no view");
    }

    [Fact]
    public void AddMeshOutbox_TogetherWithAddMesh_IsRefused()
    {
        Assert.Throws<InvalidOperationException>(() => CreateBuilder("Host=db").AddMeshOutbox().AddMesh());
        Assert.Throws<InvalidOperationException>(() => CreateBuilder("Host=db").AddMesh().AddMeshOutbox());
    }

    [Fact]
    public void AddMeshOutbox_UnknownKeys_ThrowsAndListsOnlyThoseKeys()
    {
        var builder = CreateBuilder("Host=127.0.0.1");
        builder.Configuration.AddCommandLine(["Mesh:Requests:MaxPaylod=1MB", "Mesh:State:RefuseStaleSends=off", "Mesh:Node:Zone=a"]);

        var exception = Assert.Throws<MeshConfigurationException>(() => builder.AddMeshOutbox());

        Assert.Equal(2, exception.Faults.Length);
        Mentions.All(exception.Message, "Mesh:Requests:MaxPaylod", "Mesh:State:RefuseStaleSends");
    }

    [Fact]
    public void AddMeshOutbox_SettingsOfTheNodes_AreAccepted()
    {
        var builder = CreateBuilder("Host=127.0.0.1");
        builder.Configuration.AddCommandLine(
        [
            "Mesh:Node:Roles:0=worker", "Mesh:ServiceDefaults:OnRollback=keep-state", "Mesh:Services:cart:QueueLimit=5",
            "Mesh:Upstreams:orders:Hosts:0=orders.example", "Mesh:Access:Tokens:ci:Scopes:0=read", "Mesh:Gateway:Port=8080",
            "Petabridge:Cmd:Port=9110",
        ]);

        using var host = builder
            .AddMeshOutbox(mesh => mesh.UsePostgresCluster("Host=127.0.0.1").ConfigureService("cart", cart => cart.Concurrency = 2))
            .Build();

        Assert.NotNull(host.Services.GetService<IMeshOutbox>());
    }

    private static HostApplicationBuilder CreateBuilder(string connection)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddDbContext<ShopDb>(options => options.UseNpgsql(connection).UseMeshOutbox());
        return builder;
    }

    private static void Send(IMessages messages, string key, string line = "sent") =>
        messages.To<IJournal>(key).Send(journal => journal.Add(line));
}
