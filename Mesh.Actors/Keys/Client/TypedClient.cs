using System.Text.Json;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>The <see cref="IMesh"/> of a node. Sends typed calls like any other request.</summary>
/// <param name="client">Sends the requests.</param>
/// <param name="defaultDeadline">The deadline of calls that set none.</param>
/// <param name="clock">The clock of the deadlines.</param>
/// <param name="json">JSON options for the types of contracts; null for the default.</param>
internal sealed class TypedClient(MeshClient client, TimeSpan defaultDeadline, TimeProvider clock, JsonSerializerOptions? json = null)
    : ProxyMesh
{
    private static readonly TimeSpan MinDeadline = TimeSpan.FromMilliseconds(1);

    /// <summary>Listens to topics, and publishes transient events.</summary>
    public required ITopicClient Topics { get; init; }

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
        Topics.ListenTo(topic, key, options, cancellationToken);

    public override ValueTask PublishWithAsync<T>(RequestContext? context, string key, T value, CancellationToken cancellationToken) =>
        Topics.PublishWithAsync(context, key, value, cancellationToken);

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
}
