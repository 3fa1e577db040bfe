using System.Runtime.CompilerServices;
using System.Text.Json;
using Mesh.Broadcasting;
using Mesh.Capabilities;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.TypedServices;

namespace Mesh.Invoking;

/// <summary>The <see cref="IMesh"/> of a node. Sends typed calls like any other request.</summary>
/// <param name="client">Sends the requests.</param>
/// <param name="defaultDeadline">The deadline of calls that set none.</param>
/// <param name="clock">The clock of the deadlines.</param>
/// <param name="json">JSON options for the types of contracts; null for the default.</param>
internal sealed class TypedClient(MeshClient client, TimeSpan defaultDeadline, TimeProvider clock, JsonSerializerOptions? json = null)
    : ProxyMesh
{
    private static readonly TimeSpan MinDeadline = TimeSpan.FromMilliseconds(1);

    /// <summary>The listeners of the node.</summary>
    public required Listeners Listeners { get; init; }

    /// <summary>Sends transient events.</summary>
    public required TransientPublisher TransientEvents { get; init; }

    /// <summary>Sends queries.</summary>
    public required Func<string, ReadOnlyMemory<byte>, RequestOptions, CancellationToken, ValueTask<RequestResult>> SendQuery { get; init; }

    /// <summary>Stores durable messages. The test kit's client stores them through another node.</summary>
    public required Func<Action<IOutgoingMessages>, SendOptions, RequestContext?, CancellationToken, ValueTask> SendMessages { get; set; }

    /// <summary>Finds a job. The test kit's client finds it through another node.</summary>
    public required Func<string, string, RequestContext?, CancellationToken, ValueTask<object?>> ReadJob { get; set; }

    /// <summary>Cancels a job. The test kit's client cancels it through another node.</summary>
    public required Func<string, string, RequestContext?, CancellationToken, ValueTask<bool>> EndJob { get; set; }

    /// <summary>The node's filters and context types.</summary>
    public CallPipeline Pipeline { get; init; } = CallPipeline.Empty;

    public override JsonSerializerOptions Json { get; } = json ?? ContractJson.Options;

    public override FilterChain? Filters => Pipeline.Outgoing;

    public override ContextTypes ContextTypes => Pipeline.ContextTypes;

    public override IAsyncEnumerable<MeshEvent<T>> ListenTo<T>(
        Topic<T> topic, string key, TopicListenOptions options, CancellationToken cancellationToken) =>
        ReadAsync(topic, TopicKey.Checked(topic.Name, key), options, cancellationToken);

    public override ValueTask PublishWithAsync<T>(RequestContext? context, string key, T value, CancellationToken cancellationToken)
    {
        var publisher = TransientEvents;
        var (to, serialized) = EventCheck.Serialize(key, value, Json, publisher.MaxPayloadBytes);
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

        return Pipeline.GetSendFilters().Length > 0 || RunningCall.SeesUncommittedState
            ? FilterAndPublishAsync(context, to, serialized, cancellationToken)
            : new(publisher.PublishAsync(to, serialized, cancellationToken));
    }

    public override ValueTask<RequestResult> SendAsync(
        string service, string key, ReadOnlyMemory<byte> payload, RequestOptions options, CancellationToken cancellationToken) =>
        client.SendAsync(service, key, payload, options, cancellationToken);

    public override async ValueTask<RequestResult> SendQueryAsync(
        string service, ReadOnlyMemory<byte> query, RequestOptions options, CancellationToken cancellationToken)
    {
        await RunningCall.BeforeLeavingAsync().ConfigureAwait(false);
        return await SendQuery(service, query, options, cancellationToken).ConfigureAwait(false);
    }

    public override ValueTask SendMessagesAsync(
        Action<IOutgoingMessages> write, SendOptions options, RequestContext? context, CancellationToken cancellationToken) =>
        SendMessages(write, options, context, cancellationToken);

    public override ValueTask<object?> ReadJobAsync(string service, string id, RequestContext? context, CancellationToken cancellationToken) =>
        ReadJob(service, id, context, cancellationToken);

    public override ValueTask<bool> EndJobAsync(string service, string id, RequestContext? context, CancellationToken cancellationToken) =>
        EndJob(service, id, context, cancellationToken);

    /// <summary>Makes a nested call end by the deadline of the request that makes it.</summary>
    /// <param name="options">The settings of the nested call.</param>
    /// <param name="deadline">The deadline of the request, as monotonic time.</param>
    public RequestOptions LimitDeadline(in RequestOptions options, TimeSpan deadline)
    {
        var left = deadline - clock.Monotonic();
        return left < (options.Deadline ?? defaultDeadline)
            ? options with { Deadline = left > MinDeadline ? left : MinDeadline }
            : options with { CallersTimeLeft = left };
    }

    private async ValueTask FilterAndPublishAsync(
        RequestContext? added, TopicKey to, byte[] serialized, CancellationToken cancellationToken)
    {
        var context = added is null ? null : AmbientContext.Begin(RequestContext.Merge(AmbientContext.Current, added));
        try
        {
            new SendCheck(Pipeline.GetSendFilters(), SenderService: "", SenderKey: "") { Json = Json }
                .Run(MeshSendKind.Publish, to.Topic, to.Key);
        }
        finally
        {
            context?.End();
        }

        await RunningCall.BeforeLeavingAsync().ConfigureAwait(false);
        await TransientEvents.PublishAsync(to, serialized, cancellationToken).ConfigureAwait(false);
    }

    private async IAsyncEnumerable<MeshEvent<T>> ReadAsync<T>(
        Topic<T> topic, TopicKey key, TopicListenOptions options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var listener = Listeners.Add(key, options.After);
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
