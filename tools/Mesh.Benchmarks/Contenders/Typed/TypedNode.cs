using Mesh.Benchmarks.ClosedLoop;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.Benchmarks.Contenders.Typed;

/// <summary>Calls typed services, which take or return a small record, through <see cref="IMesh"/>.</summary>
/// <param name="host">The node.</param>
/// <param name="place">Its place in the cluster.</param>
/// <param name="call">Makes a call.</param>
/// <param name="idempotent">Whether calls may run twice; null for what the service says.</param>
/// <param name="prepare">A call that each key gets before it is measured; null for none.</param>
internal sealed class TypedNode(
    IHost host,
    ContenderPlace place,
    Func<IMesh, string, RequestOptions, ValueTask<Order>> call,
    bool? idempotent = true,
    Func<IMesh, string, RequestOptions, ValueTask<Order>>? prepare = null) : MeshContenderNode(host, place, idempotent), IContenderNode
{
    private readonly IMesh _mesh = host.Services.GetRequiredService<IMesh>();
    private readonly bool _prepares = prepare is not null && place.Index == 0;

    /// <summary>How many keys of the workload get the preparing call.</summary>
    internal int PreparedKeyCount { get; init; } = Workload.KeyCount;

    /// <inheritdoc/>
    public override async Task ReadyAsync(CancellationToken cancellation)
    {
        await base.ReadyAsync(cancellation);
        if (_prepares)
        {
            var options = new ParallelOptions { MaxDegreeOfParallelism = 64, CancellationToken = cancellation };
            await Parallel.ForEachAsync(Workload.Keys.Take(PreparedKeyCount), options, async (key, _) => await prepare!(_mesh, key, Options));
        }
    }

    /// <inheritdoc/>
    Task<LoopCount> IContenderNode.LoopAsync(Loop loop) => loop.RunAsync(CallAsync, static order => order.Count > 0);

    /// <summary>Only for the probes before the loops, and where no rate is measured.</summary>
    protected override async ValueTask<RequestResult> SendAsync(string key, byte[] payload)
    {
        await CallAsync(key, payload);
        return new() { Outcome = Outcome.Replied, Payload = payload };
    }

    private ValueTask<Order> CallAsync(string key, byte[] payload) => call(_mesh, key, Options);
}
