using System.Collections.Concurrent;
using System.Security.Claims;
using Mesh.EntityFrameworkCore.Tests.Outbox;
using Mesh.EntityFrameworkCore.Tests.Support;
using Microsoft.AspNetCore.Authorization;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.EntityFrameworkCore.Tests.Sending;

/// <summary>Runs the guide's process without a node.</summary>
public sealed class OutboxRecipeTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private readonly ConcurrentQueue<string> _received = new();

    [MeshService("vault")]
    public interface IVault
    {
        ValueTask Knock();

        ValueTask Open();

        [On<Deposited>]
        ValueTask OnDeposited(Deposited deposited);
    }

    [PostgresTheory]
    [InlineData(true, "event public, knock public, open public-admin", 4)]
    [InlineData(false, "event public, knock public, open public, open public-admin", 3)]
    public async Task Send_ForbiddenOnlyOnTheNodes_IsParked(bool checksSendsWithoutUser, string delivered, int parked)
    {
        var connectionString = await postgres.CreateDatabaseAsync();
        await using var cluster = await MeshTestCluster.StartAsync(
            1,
            new FakeTimeProvider(TimeProvider.System.GetUtcNow()),
            mesh => mesh.AddService<IVault, VaultService>().AddFilter<PublicKeysFilter>()
                .AddAuthorization(options => options.CheckSendsWithoutUser = checksSendsWithoutUser),
            new() { Hocon = ShopApp.InPostgres(connectionString), Services = services => services.AddSingleton(_received) });
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);

        // recipe: docs/guides/ef-core.md
        builder.Services.AddDbContextPool<BankDb>(options => options.UseNpgsql(connectionString).UseMeshOutbox());
        builder.AddMeshOutbox(mesh => mesh.UsePostgresCluster(connectionString));
        // end recipe
        using var api = builder.Build();
        var db = api.Services.GetRequiredService<BankDb>();
        foreach (var key in (string[])["public", "private"])
        {
            db.Messages().To<IVault>(key).Send(vault => vault.Knock());
            db.Messages().Publish(key, new Deposited(1));
        }

        db.Messages().To<IVault>("public").Send(vault => vault.Open());
        foreach (var role in (string[])["admin", "clerk"])
        {
            db.Messages().WithContext(MeshUser.From(new(new ClaimsIdentity([new(ClaimTypes.Role, role)], "test"))))
                .To<IVault>($"public-{role}").Send(vault => vault.Open());
        }

        await db.SaveChangesAsync();
        await cluster.WaitUntilIdleAsync();

        Assert.Equal(delivered, string.Join(", ", _received.Order(StringComparer.Ordinal)));
        Assert.Equal(parked, await ShopApp.QueryAsync(connectionString, "select count(*) from mesh_message where state = 'failed'"));
    }

    [PostgresFact]
    public async Task Send_WithTheNodesConfiguration_RepeatsOnlyAuthorizationAndMissingFilters()
    {
        var connectionString = await postgres.CreateDatabaseAsync();
        await using var cluster = await MeshTestCluster.StartAsync(
            1,
            new FakeTimeProvider(TimeProvider.System.GetUtcNow()),
            mesh => Configure(mesh).AddFilter<PublicKeysFilter>(),
            new()
            {
                Hocon = ShopApp.InPostgres(connectionString),
                Services = services => services.AddSingleton(_received).AddSingleton(new SenderRequest(IsPresent: false)),
            });
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddDbContextPool<BankDb>(options => options.UseNpgsql(connectionString).UseMeshOutbox())
            .AddSingleton(_received).AddSingleton(new SenderRequest(IsPresent: true)).AddSingleton<IAuthorizationHandler, AllowAll>();
        builder.AddMeshOutbox(mesh => Configure(mesh).UsePostgresCluster(connectionString));
        using var api = builder.Build();
        var db = api.Services.GetRequiredService<BankDb>();

        db.Messages().To<IVault>("public").Send(vault => vault.Knock());
        db.Messages().Publish("public", new Deposited(1));
        db.Messages().To<IVault>("private").Send(vault => vault.Knock());
        db.Messages().To<IVault>("public").Send(vault => vault.Open());
        await db.SaveChangesAsync();
        await cluster.WaitUntilIdleAsync();

        Assert.Equal(["event public", "knock public"], _received.Order(StringComparer.Ordinal));
        Assert.Equal(2, await ShopApp.QueryAsync(connectionString, "select count(*) from mesh_message where state = 'failed'"));

        static MeshBuilder Configure(MeshBuilder mesh) => mesh.AddService<IVault, VaultService>().AddFilter<RequestFilter>()
            .AddAuthorization(options => options.CheckSendsWithoutUser = true);
    }

    /// <summary>Stands for <c>IHttpContextAccessor</c>, which has a request only in the sending process.</summary>
    private sealed record SenderRequest(bool IsPresent);

    private sealed class RequestFilter(SenderRequest request) : IMeshSendFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) => next(call);

        public void OnSend(MeshSend send)
        {
            if (!request.IsPresent)
            {
                throw MeshException.Forbidden("There is no request.");
            }
        }
    }

    private sealed class AllowAll : IAuthorizationHandler
    {
        public Task HandleAsync(AuthorizationHandlerContext context)
        {
            context.Requirements.ToList().ForEach(context.Succeed);
            return Task.CompletedTask;
        }
    }

    private sealed class VaultService(MeshKey key, ConcurrentQueue<string> received) : IVault
    {
        public ValueTask Knock() => Receive("knock");

        [Authorize(Roles = "admin")]
        public ValueTask Open() => Receive("open");

        public ValueTask OnDeposited(Deposited deposited) => Receive("event");

        private ValueTask Receive(string what)
        {
            received.Enqueue($"{what} {key.Value}");
            return default;
        }
    }

    /// <summary>Like the guide's tenant filter, this filter leaves messages to <c>OnSend</c>, and refuses code without a caller.</summary>
    private sealed class PublicKeysFilter(IMeshContext<MeshUser> user) : IMeshSendFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) => next(call);

        public void OnSend(MeshSend send)
        {
            if (!send.Key.StartsWith("public", StringComparison.Ordinal) && !user.Value.ToPrincipal().IsInRole("admin"))
            {
                throw MeshException.Forbidden("The key is private.");
            }
        }
    }
}
