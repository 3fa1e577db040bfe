using Akka.Cluster.Sharding;
using Mesh.Benchmarks.Contenders.Typed;

namespace Mesh.Benchmarks.Contenders.Akka;

/// <summary>Selects the entity of a request by its key, and the shard by the key's hash.</summary>
internal sealed class KeyExtractor() : HashCodeMessageExtractor(Shards)
{
    /// <summary>Ten for each node, as Akka's documentation advises.</summary>
    internal const int Shards = 30;

    /// <inheritdoc/>
    public override string? EntityId(object message) => (message as EchoRequest)?.Key ?? (message as AddOrder)?.Key;
}
