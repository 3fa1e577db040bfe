using System.Runtime.CompilerServices;
using System.Text.Json;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>Listens to topics and publishes transient events for the <see cref="IMesh"/> of a node.</summary>
/// <param name="listeners">The listeners of the node.</param>
/// <param name="publisher">Sends transient events.</param>
/// <param name="pipeline">The node's filters.</param>
/// <param name="json">JSON options for the types of events.</param>
internal sealed class TopicClient(Listeners listeners, TransientPublisher publisher, CallPipeline pipeline, JsonSerializerOptions json)
    : ITopicClient
{
    public IAsyncEnumerable<MeshEvent<T>> ListenTo<T>(
        Topic<T> topic, string key, TopicListenOptions options, CancellationToken cancellationToken) =>
        ReadAsync(topic, TopicKey.Checked(topic.Name, key), options, cancellationToken);

    public ValueTask PublishWithAsync<T>(RequestContext? context, string key, T value, CancellationToken cancellationToken)
        where T : notnull
    {
        var (to, serialized) = EventCheck.Serialize(key, value, json, publisher.MaxPayloadBytes);
        if (!publisher.Topics.IsDeclared(to.Topic))
        {
            throw new InvalidOperationException(
                $"Cannot publish to '{to.Topic}' with PublishAsync, because this node has not declared the topic transient. For a stored "
                + "event, use SendAsync(messages => messages.Publish(key, value)), or IEvents in a stateful service. Otherwise, call "
                + $"AddTransientTopic<{TypeNames.Of(typeof(T))}>() in AddMesh.");
        }

        if (cancellationToken.IsCancellationRequested)
        {
            return ValueTask.FromCanceled(cancellationToken);
        }

        return pipeline.GetSendFilters().Length > 0 || RunningCall.SeesUncommittedState
            ? FilterAndPublishAsync(context, to, serialized, cancellationToken)
            : new(publisher.PublishAsync(to, serialized, cancellationToken));
    }

    private async ValueTask FilterAndPublishAsync(
        RequestContext? added, TopicKey to, byte[] serialized, CancellationToken cancellationToken)
    {
        var context = added is null ? null : AmbientContext.Begin(RequestContext.Merge(AmbientContext.Current, added));
        try
        {
            new SendCheck(pipeline.GetSendFilters(), SenderService: "", SenderKey: "") { Json = json }
                .Run(MeshSendKind.Publish, to.Topic, to.Key);
        }
        finally
        {
            context?.End();
        }

        await RunningCall.BeforeLeavingAsync().ConfigureAwait(false);
        await publisher.PublishAsync(to, serialized, cancellationToken).ConfigureAwait(false);
    }

    private async IAsyncEnumerable<MeshEvent<T>> ReadAsync<T>(
        Topic<T> topic, TopicKey key, TopicListenOptions options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var listener = listeners.Add(key, options.After);
        if (options.OnListening is { } onListening && await listener.TryBeginAsync(cancellationToken).ConfigureAwait(false))
        {
            await onListening().ConfigureAwait(false);
        }

        while (await NextAsync(listener, cancellationToken).ConfigureAwait(false) is { } run)
        {
            if (run.Missed is { } missed && options.OnMissed is { } onMissed)
            {
                await onMissed(missed).ConfigureAwait(false);
            }

            foreach (var live in run.Events)
            {
                yield return topic.Read(key.Key, live);
            }
        }
    }

    /// <summary>
    /// Reads the next events; null when the application stops. A stop is not an error, and the application's requests and hosted services
    /// must end.
    /// </summary>
    private static async ValueTask<EventRun?> NextAsync(TopicListener listener, CancellationToken cancellationToken)
    {
        try
        {
            return await listener.ReadAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (MeshException end) when (end.Code == Listeners.StoppedCode)
        {
            return null;
        }
    }
}
