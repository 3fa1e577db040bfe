using System.Text.Json;
using Mesh.Benchmarks.Contenders.Postgres;
using Mesh.Benchmarks.Contenders.Typed;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Benchmarks.Contenders.Outbox;

/// <summary>The work of <see cref="OrderBookService"/> without Mesh: one save updates the key's row, and inserts an order.</summary>
/// <remarks>It does not read the key's row, check its version or store a reply, so it is an upper limit.</remarks>
internal sealed class PlainEfContender : IContender
{
    internal static PlainEfContender Instance { get; } = new();

    /// <inheritdoc/>
    public string Name => "ef-core";

    /// <inheritdoc/>
    public string Description =>
        $"no runtime: EF Core {Versions.Of<DbContext>()}; one SaveChanges updates the key's row without reading it, and inserts a row";

    /// <inheritdoc/>
    public IDisposable Prepare(ContenderPlace place) => new ClusterDatabase(place, OrdersDb.Tables);

    /// <inheritdoc/>
    public Task<IContenderNode> StartAsync(ContenderPlace place, CancellationToken cancellation) =>
        Task.FromResult<IContenderNode>(new PlainNode(new ServiceCollection()
            .AddDbContext<OrdersDb>(db => db.UseNpgsql(OrdersDb.GetConnectionString(place)), optionsLifetime: ServiceLifetime.Singleton)
            .BuildServiceProvider()));

    private sealed class PlainNode(ServiceProvider services) : IContenderNode
    {
        public async Task ReadyAsync(CancellationToken cancellation)
        {
            await using var scope = services.CreateAsyncScope();
            string[] keys = [.. ClosedLoop.Workload.Keys];
            await scope.ServiceProvider.GetRequiredService<OrdersDb>().Database
                .ExecuteSqlAsync($"insert into states select unnest({keys}), '' on conflict do nothing", cancellation);
        }

        public async ValueTask<bool> EchoAsync(string key, byte[] payload)
        {
            await using var scope = services.CreateAsyncScope();
            var db = scope.ServiceProvider.GetRequiredService<OrdersDb>();
            db.AddOrder(Order.Sample);
            db.SetState(key, JsonSerializer.Serialize(Order.Sample));
            return await db.SaveChangesAsync() == 2;
        }

        public ValueTask DisposeAsync() => services.DisposeAsync();
    }
}
