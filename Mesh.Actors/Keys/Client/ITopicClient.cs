using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>The operations of a node's <see cref="IMesh"/> that concern topics.</summary>
internal interface ITopicClient
{
    /// <summary>Reads the events of one key of a topic.</summary>
    IAsyncEnumerable<MeshEvent<T>> ListenTo<T>(Topic<T> topic, string key, TopicListenOptions options, CancellationToken cancellationToken);

    /// <summary>Publishes a transient event. The send filters see the current request context together with <paramref name="context"/>.</summary>
    ValueTask PublishWithAsync<T>(RequestContext? context, string key, T value, CancellationToken cancellationToken)
        where T : notnull;
}
