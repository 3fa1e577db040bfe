using System.Text.Json;
using Mesh.Benchmarks.Contenders.Postgres;
using Mesh.Benchmarks.Contenders.Typed;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Benchmarks.Contenders.Outbox;

/// <summary>The work of <see cref="OrderBookService"/> without Mesh: one save updates the key's row, and inserts an order.</summary>
/// <remarks>It does not check the version of the key's row, or store a reply.</remarks>
/// <param name="readsFirst">Whether a request reads the key's row before it updates that row.</param>
internal sealed class PlainEfContender(bool readsFirst) : IContender
{
    /// <summary>Overwrites the key's row, so it is an upper limit.</summary>
    internal static PlainEfContender Blind { get; } = new(readsFirst: false);

    /// <summary>Adds to the previous state, as Mesh's method does.</summary>
    internal static PlainEfContender ReadFirst { get; } = new(readsFirst: true);

    /// <inheritdoc/>
    public string Name => readsFirst ? "ef-core-read-first" : "ef-core";

    /// <inheritdoc/>
    public string Description =>
        $"no runtime: EF Core {Versions.Of<DbContext>()}; one SaveChanges updates the key's row "
        + $"{(readsFirst ? "after a query has read it" : "without reading it")}, and inserts a row";

    /// <inheritdoc/>
    public IDisposable Prepare(ContenderPlace place) => new ClusterDatabase(place, OrdersDb.Tables);

    /// <inheritdoc/>
    public Task<IContenderNode> StartAsync(ContenderPlace place, CancellationToken cancellation) =>
        Task.FromResult<IContenderNode>(new PlainNode(
            new ServiceCollection()
                .AddDbContextPool<OrdersDb>(db => db.UseNpgsql(OrdersDb.Tune(ClusterDatabase.ConnectionTo(place))))
                .BuildServiceProvider(),
            readsFirst));

    private sealed class PlainNode(ServiceProvider services, bool readsFirst) : IContenderNode
    {
        public async Task ReadyAsync(CancellationToken cancellation)
        {
            await using var scope = services.CreateAsyncScope();
            string[] keys = [.. ClosedLoop.Workload.Keys];
            var json = JsonSerializer.Serialize(Order.Sample);
            await scope.ServiceProvider.GetRequiredService<OrdersDb>().Database
                .ExecuteSqlAsync($"insert into states select unnest({keys}), {json} on conflict do nothing", cancellation);
        }

        public async ValueTask<bool> EchoAsync(string key, byte[] payload)
        {
            await using var scope = services.CreateAsyncScope();
            var db = scope.ServiceProvider.GetRequiredService<OrdersDb>();
            if (readsFirst)
            {
                await db.AddToStateAsync(key, Order.Sample);
            }
            else
            {
                db.SetState(key, Order.Sample);
            }

            db.AddOrder(Order.Sample);
            return await db.SaveChangesAsync() == 2;
        }

        public ValueTask DisposeAsync() => services.DisposeAsync();
    }
}
