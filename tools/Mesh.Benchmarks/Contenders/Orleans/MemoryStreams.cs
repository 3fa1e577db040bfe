using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Serialization;
using Orleans.Storage;
using Orleans.Streams;

namespace Mesh.Benchmarks.Contenders.Orleans;

/// <summary>The memory streams of Orleans. Its broadcast channel reaches one grain of each type, and no program that listens.</summary>
internal static class MemoryStreams
{
    internal const string Provider = "events";
    internal const int BatchSize = 1_000;
    internal const int PullMilliseconds = 10;

    /// <summary>As in the quick start of its documentation.</summary>
    internal static void Add(ISiloBuilder silo) => AddSubscriptions(silo.AddMemoryStreams(Provider));

    /// <summary>For throughput: a listener gets many events by one call, and an empty queue is asked again sooner.</summary>
    internal static void AddBatched(ISiloBuilder silo) => AddSubscriptions(silo.AddMemoryStreams(Provider, streams =>
    {
        streams.ConfigureStreamPubSub(StreamPubSubType.ExplicitGrainBasedOnly);
        streams.ConfigurePullingAgent(agent => agent.Configure(options =>
        {
            options.BatchContainerBatchSize = BatchSize;
            options.GetQueueMsgsTimerPeriod = TimeSpan.FromMilliseconds(PullMilliseconds);
        }));
    }));

    /// <summary>Not as JSON: each subscription writes all others of its stream again.</summary>
    private static void AddSubscriptions(ISiloBuilder silo) => silo.AddMemoryGrainStorage(
        "PubSubStore",
        (OptionsBuilder<MemoryGrainStorageOptions> builder) => builder.Configure<Serializer>(
            (options, serializer) => options.GrainStorageSerializer = new OrleansGrainStorageSerializer(serializer)));
}
