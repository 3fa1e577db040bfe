using System.Collections.Concurrent;
using Mesh.Benchmarks.Events;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Streams;

namespace Mesh.Benchmarks.Contenders.Orleans;

/// <summary>A silo whose own client publishes to streams, and subscribes to them.</summary>
/// <param name="host">The silo.</param>
/// <param name="silo">The same, as it answers probes and ends.</param>
internal sealed class OrleansEventNode(IHost host, IContenderNode silo) : IEventNode
{
    private readonly IStreamProvider _provider =
        host.Services.GetRequiredService<IClusterClient>().GetStreamProvider(MemoryStreams.Provider);

    private readonly ConcurrentDictionary<string, IAsyncStream<StoredOrder>> _streams = new();

    /// <inheritdoc/>
    public EventTally Tally { get; } = new();

    /// <inheritdoc/>
    public Task ReadyAsync(CancellationToken cancellation) => silo.ReadyAsync(cancellation);

    /// <inheritdoc/>
    public ValueTask<bool> EchoAsync(string key, byte[] payload) => silo.EchoAsync(key, payload);

    /// <inheritdoc/>
    public Task ListenAsync(string key) => StreamOf(key).SubscribeAsync(new Listener(Tally));

    /// <inheritdoc/>
    public async ValueTask PublishAsync(string key, int publisher)
    {
        while (true)
        {
            try
            {
                await StreamOf(key).OnNextAsync(StoredOrder.Sample);
                return;
            }
            catch (InvalidOperationException full) when (full.Message.StartsWith("Can not enqueue", StringComparison.Ordinal))
            {
                await Task.Delay(Burst.Look); // the queue holds 16,384 events, and has no other way to slow a publisher down
            }
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => silo.DisposeAsync();

    private IAsyncStream<StoredOrder> StreamOf(string key) =>
        _streams.GetOrAdd(key, static (key, provider) => provider.GetStream<StoredOrder>("order", key), _provider);

    private sealed class Listener(EventTally tally) : IAsyncBatchObserver<StoredOrder>
    {
        private readonly Action<int> _count = tally.NewCounter();

        public Task OnNextAsync(IList<SequentialItem<StoredOrder>> items)
        {
            _count(items.Count);
            return Task.CompletedTask;
        }

        public Task OnCompletedAsync() => Task.CompletedTask;

        public Task OnErrorAsync(Exception ex)
        {
            tally.OnCutOff();
            return Task.CompletedTask;
        }
    }
}
