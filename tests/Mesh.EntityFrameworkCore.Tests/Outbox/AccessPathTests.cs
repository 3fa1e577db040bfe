using System.Collections.Concurrent;
using System.Security.Claims;
using Mesh.EntityFrameworkCore.Tests.Support;
using Microsoft.AspNetCore.Authorization;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.EntityFrameworkCore.Tests.Outbox;

/// <summary>Runs each path through an outbox against a send filter and against <c>[Authorize]</c>.</summary>
/// <remarks>The class of the same name in the functional tests has the paths that need no PostgreSQL.</remarks>
public sealed class AccessPathTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private readonly ConcurrentDictionary<string, bool> _reached = new();

    [MeshService("safe")]
    public interface ISafe
    {
        [Authorize(Roles = "clerk,admin")]
        ValueTask Open();
    }

    [MeshService("desk")]
    public interface IDesk
    {
        ValueTask Forward(string how, string key, string role);
    }

    [PostgresFact]
    public async Task Path_RefusedByFilterOrPolicy_DoesNotReachTheData()
    {
        var connection = await postgres.CreateDatabaseAsync();
        await using var cluster = await MeshTestCluster.StartAsync(
            1,
            TimeProvider.System,
            mesh => Secure(mesh).UseDbContext<ShopDb>().AddService<ISafe, Safe>().AddService<IDesk, Desk>(),
            new() { Hocon = ShopApp.InPostgres(connection), Services = Register });
        var builder = Host.CreateEmptyApplicationBuilder(settings: null).AddMeshOutbox(mesh => Secure(mesh).UsePostgresCluster(connection));
        Register(builder.Services);
        using var api = builder.Build();

        // The results for another tenant's admin, a guest, a clerk and an admin. Only the class refuses the clerk.
        (Func<string, string, string, Task> Send, string Expected)[] places =
        [
            (From(cluster.Nodes[0].Services), "refused refused refused reached"),
            (From(api.Services), "refused refused parked reached"),
            ((how, key, role) => cluster.Get<IDesk>("a").Forward(how, key, role).AsTask(), "refused reached reached reached"),
        ];
        (string Tenant, string Role)[] users = [("globex", "admin"), ("acme", "guest"), ("acme", "clerk"), ("acme", "admin")];
        await Task.WhenAll(places.SelectMany(place => ((string[])["context", "interceptor", "outbox"]).Select(async how =>
        {
            var results = await Task.WhenAll(
                users.Select(user => RunAsync(connection, user.Tenant, key => place.Send(how, key, user.Role))));
            Assert.Equal($"{how}: {place.Expected}", $"{how}: {string.Join(' ', results)}");
        })));

        void Register(IServiceCollection services) => services.AddSingleton(_reached).AddScoped<SendingInterceptor>().AddDbContext<ShopDb>(
            (scope, options) => options.UseNpgsql(connection).UseMeshOutbox()
                .AddInterceptors(scope.GetRequiredService<SendingInterceptor>()));
    }

    private static MeshBuilder Secure(MeshBuilder mesh) => mesh.AddContext<Tenant>().AddFilter<TenantFilter>();

    private static Func<string, string, string, Task> From(IServiceProvider services) => async (how, key, role) =>
    {
        await using var scope = services.CreateAsyncScope();
        await SendAsync(scope.ServiceProvider.GetRequiredService<ShopDb>(), scope.ServiceProvider, how, key, role);
    };

    private static async Task SendAsync(ShopDb db, IServiceProvider services, string how, string key, string role)
    {
        await using var transaction = await db.Database.BeginTransactionAsync();
        switch (how)
        {
            case "context":
                Write(db.Messages());
                break;
            case "interceptor":
                services.GetRequiredService<SendingInterceptor>().Send = context => Write(context.Messages());
                break;
            default:
                await services.GetRequiredService<IMeshOutbox>().WriteAsync(transaction.GetDbTransaction(), Write);
                break;
        }

        await db.SaveChangesAsync();
        await transaction.CommitAsync();

        void Write(IOutgoingMessages messages) => messages
            .WithContext(new Tenant("acme"))
            .WithContext(MeshUser.From(new(new ClaimsIdentity([new(ClaimTypes.Role, role)], "test"))))
            .To<ISafe>(key).Send(safe => safe.Open());
    }

    private async Task<string> RunAsync(string connection, string tenant, Func<string, Task> send)
    {
        var key = $"{tenant}{Guid.NewGuid()}";
        try
        {
            await send(key);
        }
        catch (MeshException refusal) when (refusal.Reason == Reason.Forbidden)
        {
            return "refused";
        }

        await Eventually.Async(
            async () => await ShopApp.QueryAsync(connection, $"select count(*) from mesh_message where key = '{key}' and state <> 'failed'") == 0,
            () => "the message is waiting",
            TimeSpan.FromMinutes(1));
        return _reached.ContainsKey(key) ? "reached" : "parked";
    }

    [Authorize(Roles = "admin")]
    private sealed class Safe(ConcurrentDictionary<string, bool> reached, MeshKey key) : ISafe
    {
        public ValueTask Open()
        {
            reached[key.Value] = true;
            return default;
        }
    }

    private sealed class Desk(IMeshDb<ShopDb> db, IServiceProvider services) : IDesk
    {
        public async ValueTask Forward(string how, string key, string role) => await SendAsync(db.Context, services, how, key, role);
    }
}
