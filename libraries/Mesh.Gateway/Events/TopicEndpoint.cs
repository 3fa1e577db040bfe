using System.Collections.Immutable;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.Gateway.Access;
using Mesh.Gateway.Http;
using Mesh.Keys;

namespace Mesh.Gateway.Events;

/// <summary><c>GET /v1/events/TOPIC/KEY</c>: admits a listener, and answers when it listens.</summary>
/// <remarks>The headers wait for the topic's key: a client that has them gets what is published from then on.</remarks>
internal static class TopicEndpoint
{
    internal const string Path = EventsEndpoint.Path + "/{topic}/{key}";

    /// <summary>The parameter of the query with the number of the last event that the client has.</summary>
    internal const string After = "after";

    private const string RetryAfterSeconds = "1";

    internal static void Map(IEndpointRouteBuilder app) => app.MapGet(Path, (RequestDelegate)AnswerAsync)
        .WithMetadata(GatewayPolicies.Listen, NoConcurrencyLimit.Instance);

    private static async Task AnswerAsync(HttpContext context)
    {
        var provider = context.RequestServices;
        if (!TopicRequest.TryRead(context, provider.GetRequiredService<RequestLimits>().MaxDeadline, out var request, out var fault))
        {
            await ProblemResponse.WriteAsync(context, fault);
            return;
        }

        var attributes = GetAttributes(context, request.Key.Topic);
        if (!await IsAdmittedAsync(context, request.Key, attributes))
        {
            return;
        }

        var streams = provider.GetRequiredService<EventStreams>();
        if (!streams.OfTopics.TryEnter())
        {
            await streams.OfTopics.RefuseAsync(context);
            return;
        }

        try
        {
            await ListenAsync(context, request, AttributePolicy.IsRequired(attributes) ? GetPolicies(context, request.Key.Topic) : [], streams.Ending);
        }
        catch (Exception end) when (end is OperationCanceledException or MeshException)
        {
            // The client has disconnected or is cut off, or this node stops or has too many listeners.
            if (!context.Response.HasStarted && !context.RequestAborted.IsCancellationRequested)
            {
                await (end is MeshException refusal
                    ? RefuseAsync(context, refusal.Code, refusal.Message)
                    : RefuseAsync(context, "node-stopped", "This node is stopping. Connect to another gateway."));
            }
        }
        finally
        {
            streams.OfTopics.Leave();
        }
    }

    /// <summary>Returns the attributes of the topic's event types that this node has.</summary>
    private static ImmutableArray<object> GetAttributes(HttpContext context, string topic) =>
    [
        .. EventTypeCatalog.Attributes.GetValueOrDefault(topic, [])
            .Union(context.Features.Get<ExposedTopics>()?.Attributes.GetValueOrDefault(topic, []) ?? []),
    ];

    /// <summary>Returns the IDs of the policies among those attributes.</summary>
    private static byte[] GetPolicies(HttpContext context, string topic) =>
        [.. EventTypeCatalog.GetPolicies(topic), .. context.Features.Get<ExposedTopics>()?.Policies.GetValueOrDefault(topic) ?? []];

    /// <summary>Checks that the topic is exposed, and runs the node's filters. If the listener is refused, writes the response.</summary>
    private static async Task<bool> IsAdmittedAsync(HttpContext context, TopicKey key, ImmutableArray<object> attributes)
    {
        if (context.Features.Get<ExposedTopics>()?.Attributes.ContainsKey(key.Topic) == false)
        {
            await ProblemResponse.WriteAsync(context, MeshException.Forbidden(
                $"This endpoint does not expose the topic '{key.Topic}'. To expose the topic, pass its event type to WithTopics."));
            return false;
        }

        if (context.RequestServices.GetService<CallPipeline>()?.GetIncoming(AttributePolicy.IsRequired(attributes)) is not { } filters)
        {
            return true;
        }

        try
        {
            await ListenCall.AdmitAsync(filters, key.Topic, key.Key, attributes, context.RequestAborted);
            return true;
        }
        catch (MeshException refusal) when (refusal.IsDeliberateRefusal)
        {
            await ProblemResponse.WriteAsync(context, refusal);
            return false;
        }
    }

    private static async Task ListenAsync(HttpContext context, TopicRequest request, byte[] passedPolicies, CancellationToken stopping)
    {
        var clock = context.RequestServices.GetRequiredService<TimeProvider>();
        using var listener = context.RequestServices.GetRequiredService<Listeners>().Add(request.Key, request.After);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, stopping, listener.Ended);
        long position;
        try
        {
            position = await listener.BeganAsync(end.Token).WaitAsync(request.Deadline, clock, CancellationToken.None);
        }
        catch (TimeoutException)
        {
            await end.CancelAsync(); // otherwise the wait would fail later, unobserved
            await RefuseAsync(
                context,
                "topic-unavailable",
                $"The key of the topic {request.Key.Topic} did not answer within {(long)request.Deadline.TotalMilliseconds} ms"
                + (listener.LastError is { } trouble ? $": {trouble}" : "."));
            return;
        }

        await new TopicStream(context, listener, passedPolicies, clock).RunAsync(request.After ?? position, end.Token);
    }

    private static Task RefuseAsync(HttpContext context, string reason, string detail)
    {
        context.Response.Headers.RetryAfter = RetryAfterSeconds;
        return ProblemResponse.WriteAsync(context, new GatewayFault(StatusCodes.Status503ServiceUnavailable, reason, detail));
    }
}
