using Mesh.Benchmarks.ClosedLoop;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.Benchmarks.Contenders.Orleans;

/// <summary>A silo, or a client of all silos.</summary>
/// <param name="host">The silo or client.</param>
/// <param name="place">Its place in the cluster.</param>
/// <param name="send">Calls the grain of a key.</param>
/// <param name="isAnswer">Whether this is the expected reply.</param>
internal sealed class OrleansNode<TReply>(
    IHost host, ContenderPlace place, Func<IGrainFactory, string, byte[], ValueTask<TReply>> send, Func<TReply, bool> isAnswer) : IContenderNode
{
    private readonly IClusterClient _grains = host.Services.GetRequiredService<IClusterClient>();

    /// <summary>A call that each key gets before it is measured; null for none.</summary>
    internal Func<IGrainFactory, string, ValueTask<TReply>>? Prepare { get; init; }

    /// <inheritdoc/>
    public async Task ReadyAsync(CancellationToken cancellation)
    {
        await Probes.UntilAsync(SeesAllAsync, cancellation);
        await Probes.AnsweredAsync(this, place, cancellation);
        if (Prepare is not null && place.Index == 0)
        {
            var options = new ParallelOptions { MaxDegreeOfParallelism = 64, CancellationToken = cancellation };
            await Parallel.ForEachAsync(Workload.Keys, options, async (key, _) => await Prepare(_grains, key));
        }
    }

    /// <summary>Activates the key's <see cref="IOrderGrain"/>, and returns whether it is in this silo.</summary>
    public async Task<bool> OwnsAsync(string key)
    {
        await SendAsync(key, Workload.Payload);
        var owner = await _grains.GetGrain<IManagementGrain>(0).GetActivationAddress(_grains.GetGrain<IOrderGrain>(key))
            ?? throw new NotSupportedException($"This contender has no {nameof(IOrderGrain)}.");
        return owner.Equals(host.Services.GetRequiredService<ILocalSiloDetails>().SiloAddress);
    }

    /// <inheritdoc/>
    public async ValueTask<bool> EchoAsync(string key, byte[] payload) => isAnswer(await SendAsync(key, payload));

    /// <inheritdoc/>
    public Task<LoopCount> LoopAsync(Loop loop) => loop.RunAsync(SendAsync, isAnswer);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await host.StopAsync();
        host.Dispose();
    }

    private ValueTask<TReply> SendAsync(string key, byte[] payload) => send(_grains, key, payload);

    private async Task<bool> SeesAllAsync()
    {
        try
        {
            var hosts = await _grains.GetGrain<IManagementGrain>(0).GetHosts(onlyActive: true);
            return hosts.Count == place.Nodes;
        }
        catch (Exception)
        {
            return false; // the silo that hosts this grain has not joined yet
        }
    }
}
