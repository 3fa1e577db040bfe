using System.Runtime.CompilerServices;
using System.Text.Json;
using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh.Client;

/// <summary>The <see cref="IMesh"/> of a client, which uses the HTTP API of gateways.</summary>
/// <param name="connection">The gateways.</param>
/// <param name="json">The JSON options for the types of contracts.</param>
/// <param name="timeout">The time limit of a call without a deadline.</param>
/// <param name="createFilters">Creates the filters on first use, because their constructors can take this object.</param>
internal sealed class HttpMesh(GatewayConnection connection, JsonSerializerOptions json, TimeSpan timeout, Func<FilterChain?> createFilters)
    : ProxyMesh
{
    private readonly Lazy<FilterChain?> _filters = new(createFilters);

    public override JsonSerializerOptions Json => json;

    public override bool SupportsFormats => false;

    public override FilterChain? Filters => _filters.Value;

    public override ContextTypes ContextTypes => throw new NotSupportedException(
        "A Mesh client cannot set a request context, because the cluster does not trust it. Send a token, and derive the context from the "
        + "user with WithContext on the gateway's endpoint.");

    public override ValueTask<RequestResult> SendAsync(
        string service, string key, ReadOnlyMemory<byte> payload, RequestOptions options, CancellationToken cancellationToken) =>
        GatewayCall.SendAsync(connection, service, key, payload, options, timeout, cancellationToken);

    public override ValueTask<RequestResult> SendQueryAsync(
        string service, ReadOnlyMemory<byte> query, RequestOptions options, CancellationToken cancellationToken) =>
        GatewayCall.SendQueryAsync(connection, service, query, options, timeout, cancellationToken);

    public override ValueTask PublishWithAsync<T>(RequestContext? context, string key, T value, CancellationToken cancellationToken) =>
        throw new NotSupportedException(
            "A Mesh client cannot publish events, because gateways accept none over HTTP. Call a service that publishes the event.");

    public override IAsyncEnumerable<MeshEvent<T>> ListenTo<T>(
        Topic<T> topic, string key, TopicListenOptions options, CancellationToken cancellationToken)
    {
        return GatewayConnection.ValidateKey(key) is { } error
            ? throw new ArgumentException($"Invalid key for the topic '{topic.Name}': {error}", nameof(key))
            : ReadAsync(cancellationToken);

        // Each enumeration needs its own position.
        async IAsyncEnumerable<MeshEvent<T>> ReadAsync([EnumeratorCancellation] CancellationToken token)
        {
            await foreach (var received in new GatewayListener<T>(connection, topic, key, options, timeout).ReadAsync(token).ConfigureAwait(false))
            {
                yield return received;
            }
        }
    }
}
