using System.Text.Json;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh;

/// <summary>
/// A fake <see cref="IMesh"/> for unit tests of code that calls <c>SendAsync</c> or <c>EnqueueAsync</c>. It records messages, jobs and
/// events, and validates them as a node does. Nothing is delivered. Thread-safe.
/// </summary>
/// <remarks>
/// The fake ignores request contexts, transactions and <see cref="SendOptions"/>, so it also records a duplicate, and a send that is
/// rolled back. To test those cases, or code that calls a service, use <see cref="MeshTestCluster"/> or a <c>WebApplicationFactory</c>.
/// <c>FindJobAsync</c> reports the last recorded call to an ID as queued, scheduled or canceled. <c>CancelJobAsync</c> records a cancellation.
/// </remarks>
public sealed class FakeMesh : IMesh, IJobSource
{
    private readonly Lock _lock = new();
    private readonly List<SentMessage> _sent = [];
    private readonly List<PublishedEvent> _published = [];
    private readonly JsonSerializerOptions _json;

    /// <summary>Creates a fake with no messages.</summary>
    public FakeMesh() => _json = ContractJson.Options;

    /// <summary>Creates a fake for contracts that need custom JSON options.</summary>
    /// <param name="configureJson">The delegate that your application passes to <see cref="MeshBuilder.ConfigureJson"/>.</param>
    public FakeMesh(Action<JsonSerializerOptions> configureJson) => _json = ContractJson.With(configureJson);

    /// <summary>The sent messages and jobs, in the order of sending. The list includes delayed messages and their cancellations.</summary>
    public IReadOnlyList<SentMessage> Sent
    {
        get
        {
            lock (_lock)
            {
                return [.. _sent];
            }
        }
    }

    /// <summary>The events that were published in <c>SendAsync</c>, in the order of publication.</summary>
    public IReadOnlyList<PublishedEvent> Published
    {
        get
        {
            lock (_lock)
            {
                return [.. _published];
            }
        }
    }

    /// <inheritdoc/>
    JsonSerializerOptions IJobSource.Json => _json;

    /// <inheritdoc/>
    ValueTask<object?> IJobSource.ReadJobAsync(string service, string id, CancellationToken cancellationToken)
    {
        var sent = Sent.Where(message => message.Service == service && message.Key == id && message.Name is null).ToList();
        if (sent.FindLast(message => !message.IsCancellation) is not { } call)
        {
            return default;
        }

        var state = call is { Delay: null, DueTime: null } ? MeshJobState.Queued : MeshJobState.Scheduled;
        var job = new MeshJob { Service = service, Id = id, Method = call.Method, State = MeshJobState.Canceled };
        return ValueTask.FromResult<object?>(
            sent[^1].IsCancellation ? job : job with { State = state, Arguments = call.Arguments, DueAt = call.DueTime });
    }

    /// <inheritdoc/>
    async ValueTask<bool> IJobSource.CancelJobAsync(string service, string id, CancellationToken cancellationToken)
    {
        var job = await ((IJobSource)this).ReadJobAsync(service, id, cancellationToken).ConfigureAwait(false);
        if (job is not MeshJob { State: not MeshJobState.Canceled })
        {
            return false;
        }

        lock (_lock)
        {
            _sent.Add(FakeMessages.Describe(StoredCall.CreateCancellation(CancellationMethods.Job).ToMessage(new(service, id))));
        }

        return true;
    }

    /// <inheritdoc/>
    T IMesh.Get<T>(string key) => throw CreateCallError();

    /// <inheritdoc/>
    T IMesh.Get<T>(string key, RequestOptions options) => throw CreateCallError();

    /// <inheritdoc/>
    T IMesh.Get<T>(MeshRef<T> reference) => throw CreateCallError();

    /// <inheritdoc/>
    T IMesh.Get<T>(MeshRef<T> reference, RequestOptions options) => throw CreateCallError();

    /// <inheritdoc/>
    MeshQuery<TState> IMesh.Query<TContract, TState>() => throw CreateClusterError("query a service");

    /// <inheritdoc/>
    MeshQuery<TState> IMesh.Query<TContract, TState>(string service) => throw CreateClusterError("query a service");

    /// <inheritdoc/>
    ValueTask IMesh.PublishAsync<T>(string key, T value, CancellationToken cancellationToken) =>
        throw CreateClusterError("publish to a transient topic");

    /// <inheritdoc/>
    IAsyncEnumerable<MeshEvent<T>> IMesh.Listen<T>(string key, CancellationToken cancellationToken) =>
        throw CreateClusterError("listen to events");

    /// <inheritdoc/>
    IAsyncEnumerable<MeshEvent<T>> IMesh.Listen<T>(string key, TopicListenOptions options, CancellationToken cancellationToken) =>
        throw CreateClusterError("listen to events");

    /// <inheritdoc/>
    IAsyncEnumerable<MeshEvent<T>> IMesh.ListenAfter<T>(string key, long after, CancellationToken cancellationToken) =>
        throw CreateClusterError("listen to events");

    /// <inheritdoc/>
    IMesh IMesh.WithContext<T>(T value) => this;

    /// <inheritdoc/>
    ValueTask IMesh.SendAsync(Action<IOutgoingMessages> write, SendOptions options, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(write);
        cancellationToken.ThrowIfCancellationRequested();

        // As on a node, a lambda that throws sends nothing.
        var (messages, events) = (new FakeMessages(_json), new FakeEvents(key: "", _json));
        write(new Outgoing(messages, events));
        lock (_lock)
        {
            _sent.AddRange(messages.Sent);
            _published.AddRange(events.Published);
        }

        return default;
    }

    /// <summary>Returns the sent messages, one on each line, for example <c>account/ben deposit {"cents":100}</c>.</summary>
    public override string ToString() => string.Join('\n', Sent);

    private static NotSupportedException CreateCallError() =>
        new("Cannot call a service through FakeMesh, which only records sends. Use MeshTestCluster, and replace the service with AddFake.");

    private static NotSupportedException CreateClusterError(string operation) =>
        new($"Cannot {operation} through FakeMesh, which only records sends. Use MeshTestCluster.");

    private sealed class Outgoing(IMessages messages, FakeEvents events) : IOutgoingMessages
    {
        IMailbox<T> IMessages.To<T>(string key) => messages.To<T>(key);

        IMailbox<T> IMessages.To<T>(MeshRef<T> reference) => messages.To(reference);

        string IMessages.Enqueue<T>(Func<T, ValueTask> call) => messages.Enqueue(call);

        string IMessages.EnqueueAfter<T>(TimeSpan delay, Func<T, ValueTask> call) => messages.EnqueueAfter(delay, call);

        string IMessages.EnqueueAt<T>(DateTimeOffset dueTime, Func<T, ValueTask> call) => messages.EnqueueAt(dueTime, call);

        IMeshJobHandle<T> IMessages.Job<T>(string id) => messages.Job<T>(id);

        void IMessages.CancelJob<T>(string jobId) => messages.CancelJob<T>(jobId);

        void IOutgoingMessages.Publish<T>(string key, T value) => events.Publish(key, value);

        IOutgoingMessages IOutgoingMessages.WithContext<T>(T value) => this;
    }
}
