using Mesh.Contracts;
using Mesh.Keys;
using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>The built-in service that takes batches from publishing nodes, and answers the polls of listening nodes.</summary>
/// <param name="feeds">The topic keys on this node.</param>
/// <param name="counts">Counts the events.</param>
internal sealed class TransientTopicService(TransientFeeds feeds, TopicCounts counts) : IServiceHandler
{
    private static readonly byte[] Listen = TypedCall.ToPayload(TopicMessage.Listen, default);
    private static readonly byte[] Replay = TypedCall.ToPayload(TopicMessage.Replay, default);

    private static Reply Malformed => Reply.Malformed(ErrorText.Join(
        "bad-arguments",
        $"'{TopicKey.TransientService}' is an internal service, and cannot be called directly. Publish with IMesh or IEvents, and listen "
        + "with IMesh or /v1/events."));

    private static Reply Full => Reply.Rejected(
        Reason.Overloaded,
        $"this node already holds {TransientFeeds.MaxFeeds} keys of transient topics, which is the maximum. Retry later, or add nodes.");

    /// <inheritdoc/>
    public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
    {
        if (request.IsExternal || request.Key is not { } key || TopicKey.Parse(key) is not { } topicKey)
        {
            return new(Malformed);
        }

        if (TransientBatch.Read(request.Payload) is { } batch)
        {
            var added = feeds.Add(key, batch);
            counts.OnPublished(topicKey.Topic, added ?? 0);
            return new(added is null ? Full : Reply.Empty);
        }

        var waits = request.Payload.Span.StartsWith(Listen);
        if ((waits || request.Payload.Span.StartsWith(Replay))
            && TopicMessage.Read(request.Payload[(waits ? Listen : Replay).Length..]) is { } message)
        {
            return ReadAsync(key, message, waits ? request.TimeLeft / 2 : TimeSpan.Zero, cancellationToken);
        }

        return new(Malformed);
    }

    private async ValueTask<Reply> ReadAsync(string key, TopicMessage message, TimeSpan maxWait, CancellationToken cancellationToken) =>
        await feeds.ReadAsync(key, message, maxWait, cancellationToken).ConfigureAwait(false) is { } page
            ? Reply.With(page.ToBytes(feeds.MaxPayloadBytes))
            : Full;
}
