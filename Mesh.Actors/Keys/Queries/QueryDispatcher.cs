using System.Collections.Frozen;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Runs a query on this node if it offers the service, and otherwise sends it to a node that does. Thread-safe.</summary>
/// <remarks>
/// Between nodes, a query is a system call to an arbitrary key, which the receiving node answers without activating that key. An HTTP
/// caller cannot make this call through another route, because its requests are marked as external.
/// </remarks>
/// <param name="client">Sends requests to other nodes.</param>
/// <param name="clock">The clock of the deadlines.</param>
/// <param name="maxPayloadBytes">The maximum size of a result that is sent to another node.</param>
internal sealed class QueryDispatcher(MeshClient client, TimeProvider clock, int maxPayloadBytes)
{
    private const string Method = "$query";
    private const string HttpMethod = "$http-query";

    /// <summary>The number of routing keys, which spread the queries over the nodes that offer a service.</summary>
    private const int RoutingKeys = 64;

    private static readonly TimeSpan DefaultDeadline = TimeSpan.FromSeconds(20);

    private volatile FrozenDictionary<string, QueryHandler> _handlers = FrozenDictionary<string, QueryHandler>.Empty;
    private uint _sent;

    /// <summary>The handlers of this node's services; empty until the store is open.</summary>
    public IReadOnlyList<QueryHandler> Handlers => _handlers.Values;

    public void Start(IEnumerable<QueryHandler> handlers) => _handlers = handlers.ToFrozenDictionary(handler => handler.Service);

    public QueryHandler? Find(string service) => _handlers.GetValueOrDefault(service);

    /// <summary>Runs a <see cref="QueryDocument"/>, and returns its result as JSON.</summary>
    public async ValueTask<RequestResult> SendAsync(string service, ReadOnlyMemory<byte> query, RequestOptions options, CancellationToken cancellationToken)
    {
        if (Find(service) is not { } handler)
        {
            var key = $"{Method}-{Interlocked.Increment(ref _sent) % RoutingKeys}";
            var payload = TypedCall.ToPayload(options.IsExternal ? HttpMethod : Method, query.Span);
            var remote = options with { IsExternal = false, IsReadOnly = true, Idempotent = true, RequestId = null, IsSystemRequest = true };
            return await client.SendAsync(service, key, payload, remote, cancellationToken).ConfigureAwait(false);
        }

        var timeLeft = options.Deadline ?? (options.CallersTimeLeft < DefaultDeadline ? options.CallersTimeLeft.Value : DefaultDeadline);
        var incoming = new IncomingQuery(query, options.Context, options.IsExternal, timeLeft) { NeedsAccessRule = options.NeedsAccessRule };
        var running = CallersTransaction.IsVisible()
            ? HandleOnPoolAsync(handler, incoming, cancellationToken)
            : handler.HandleAsync(incoming, cancellationToken);
        var reply = await running.ConfigureAwait(false);
        return new()
        {
            Outcome = reply.Outcome,
            Reason = reply.Reason,
            Payload = reply.Payload,
            Detail = reply.Detail,
            RetryAfter = reply.RetryAfter > TimeSpan.Zero ? reply.RetryAfter : null,
            Attempts = 1,
        };
    }

    /// <summary>Answers a request from another node if it is a query. Returns false for any other request.</summary>
    public bool TryAccept(IncomingRequest request)
    {
        if (request.Metadata is { IsExternal: true } || Find(request.Service) is not { } handler
            || !TypedCall.TryRead(request.Payload.Span, out var method, out _, out var json))
        {
            return false;
        }

        var isExternal = System.Text.Ascii.Equals(method, HttpMethod);
        if (!isExternal && !System.Text.Ascii.Equals(method, Method))
        {
            return false;
        }

        var query = new IncomingQuery(request.Payload[^json.Length..], request.Metadata?.Context, isExternal, request.Deadline - clock.Monotonic())
        {
            NeedsAccessRule = request.Metadata is { NeedsAccessRule: true },
        };
        WorkPool.Queue(state => _ = AnswerAsync(handler, query, request), 0, preferLocal: false); // filters must not block the link's thread
        return true;
    }

    /// <summary>Runs a query without its caller's ambient context, as another node would.</summary>
    private static Task<AttemptReply> HandleOnPoolAsync(QueryHandler handler, IncomingQuery query, CancellationToken cancellationToken)
    {
        var started = new TaskCompletionSource<Task<AttemptReply>>();
        WorkPool.Queue(source => source.SetResult(handler.HandleAsync(query, cancellationToken)), started, preferLocal: false);
        return started.Task.Unwrap();
    }

    private async Task AnswerAsync(QueryHandler handler, IncomingQuery query, IncomingRequest request)
    {
        var reply = await handler.HandleAsync(query, CancellationToken.None).ConfigureAwait(false);
        request.Answer(reply.Payload.Length > maxPayloadBytes ? AttemptReply.From(Reply.With(reply.Payload), maxPayloadBytes) : reply);
    }
}
