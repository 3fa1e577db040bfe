using System.Text.Json;
using Mesh.Contracts;

namespace Mesh.TypedServices;

/// <summary>The base of the implementations of <see cref="IMesh"/>. Creates proxies whose calls the derived class sends.</summary>
internal abstract class ProxyMesh : IMesh, ICallSender, IJobSource
{
    public abstract JsonSerializerOptions Json { get; }

    public virtual bool SupportsFormats => true;

    public abstract FilterChain? Filters { get; }

    public abstract ContextTypes ContextTypes { get; }

    /// <summary>The values that each call adds to the context of the code that makes the call; null for none.</summary>
    protected virtual RequestContext? Context => null;

    public T Get<T>(string key)
        where T : class => CreateProxy<T>(service: null, key, default);

    public T Get<T>(string key, RequestOptions options)
        where T : class => CreateProxy<T>(service: null, key, options);

    T IMesh.Get<T>(MeshRef<T> reference) => ((IMesh)this).Get(reference, default);

    T IMesh.Get<T>(MeshRef<T> reference, RequestOptions options)
    {
        ArgumentNullException.ThrowIfNull(reference);
        return CreateProxy<T>(reference.Service, reference.Key, options);
    }

    public IMesh WithContext<T>(T value)
        where T : class
    {
        // The result can outlive the current call, so it must not keep that call's values.
        var added = ContextTypes.Get<T>().AddTo(Context, value);
        _ = RequestContext.Merge(AmbientContext.Current, added); // reports a context that is too large here, and not at the first call
        return new WithAddedContext(this, added);
    }

    ValueTask IMesh.SendAsync(Action<IOutgoingMessages> write, SendOptions options, CancellationToken cancellationToken) =>
        SendMessagesAsync(write, options, Context, cancellationToken);

    ValueTask<object?> IJobSource.ReadJobAsync(string service, string id, CancellationToken cancellationToken) =>
        ReadJobAsync(service, id, Context, cancellationToken);

    ValueTask<bool> IJobSource.CancelJobAsync(string service, string id, CancellationToken cancellationToken) =>
        EndJobAsync(service, id, Context, cancellationToken);

    public MeshQuery<TState> Query<TContract, TState>()
        where TContract : class
        where TState : class
    {
        var (contract, errors) = ServiceContract.Of(typeof(TContract), Json);
        return Query<TContract, TState>(contract?.Name ?? throw new ArgumentException(string.Join(Environment.NewLine, errors), nameof(TContract)));
    }

    public MeshQuery<TState> Query<TContract, TState>(string service)
        where TContract : class
        where TState : class => NameSyntax.IsValid(service)
            ? new(CreateQuerySender(typeof(TContract), typeof(TState), service), new())
            : throw new ArgumentException($"The service name \"{service}\" is invalid. It must be {NameSyntax.Description}.", nameof(service));

    public IAsyncEnumerable<MeshEvent<T>> Listen<T>(string key, CancellationToken cancellationToken = default)
        where T : notnull => Listen<T>(key, new TopicListenOptions(), cancellationToken);

    public IAsyncEnumerable<MeshEvent<T>> ListenAfter<T>(string key, long after, CancellationToken cancellationToken = default)
        where T : notnull
    {
        ArgumentOutOfRangeException.ThrowIfNegative(after);
        return Listen<T>(key, new() { After = after }, cancellationToken);
    }

    /// <summary>Validates the arguments immediately, and not when the enumeration begins.</summary>
    public IAsyncEnumerable<MeshEvent<T>> Listen<T>(string key, TopicListenOptions options, CancellationToken cancellationToken)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(key);
        ArgumentNullException.ThrowIfNull(options);
        ArgumentOutOfRangeException.ThrowIfNegative(options.After ?? 0, nameof(options));
        return ListenTo(Topic.Taken<T>(Json), key, options, cancellationToken);
    }

    public ValueTask PublishAsync<T>(string key, T value, CancellationToken cancellationToken = default)
        where T : notnull => PublishWithAsync(Context, key, value, cancellationToken);

    /// <summary>Publishes a transient event. The send filters see the values of <paramref name="context"/>.</summary>
    public abstract ValueTask PublishWithAsync<T>(RequestContext? context, string key, T value, CancellationToken cancellationToken)
        where T : notnull;

    public abstract IAsyncEnumerable<MeshEvent<T>> ListenTo<T>(
        Topic<T> topic, string key, TopicListenOptions options, CancellationToken cancellationToken);

    public virtual object Call(ClientMethod method, ContractProxy proxy, object?[] arguments) => method.Call(proxy, arguments);

    public abstract ValueTask<RequestResult> SendAsync(
        string service, string key, ReadOnlyMemory<byte> payload, RequestOptions options, CancellationToken cancellationToken);

    /// <summary>Stores durable messages, whose request context gets the given values.</summary>
    public virtual ValueTask SendMessagesAsync(
        Action<IOutgoingMessages> write, SendOptions options, RequestContext? context, CancellationToken cancellationToken) =>
        throw new NotSupportedException(
            "Cannot send durable messages from a client outside the cluster. Call a method of a service that sends the messages.");

    /// <summary>Finds a job. The send filters see the values of <paramref name="context"/>.</summary>
    public virtual ValueTask<object?> ReadJobAsync(string service, string id, RequestContext? context, CancellationToken cancellationToken) =>
        throw new NotSupportedException("Cannot find a job from a client outside the cluster. Call a method of a service that finds the job.");

    /// <summary>Cancels a job. The send filters see the values of <paramref name="context"/>.</summary>
    public virtual ValueTask<bool> EndJobAsync(string service, string id, RequestContext? context, CancellationToken cancellationToken) =>
        throw new NotSupportedException("Cannot cancel a job from a client outside the cluster. Call a method of a service that cancels the job.");

    /// <summary>Sends a <see cref="QueryDocument"/> as JSON.</summary>
    public abstract ValueTask<RequestResult> SendQueryAsync(
        string service, ReadOnlyMemory<byte> query, RequestOptions options, CancellationToken cancellationToken);

    private QuerySender CreateQuerySender(Type contract, Type result, string service) =>
        new(this, contract, service, Context) { IsForView = QueryView.FindType(contract) == result };

    private T CreateProxy<T>(string? service, string key, in RequestOptions options)
        where T : class => ContractProxy.For<T>(this, service, key, options with { Context = Context });

    private sealed class WithAddedContext(ProxyMesh inner, RequestContext context) : DelegatingMesh(inner)
    {
        protected override RequestContext Context => context;
    }
}

/// <summary>Passes everything to another <see cref="ProxyMesh"/>. A derived class overrides what differs.</summary>
internal abstract class DelegatingMesh(ProxyMesh inner) : ProxyMesh
{
    public override JsonSerializerOptions Json => inner.Json;

    public override bool SupportsFormats => inner.SupportsFormats;

    public override FilterChain? Filters => inner.Filters;

    public override ContextTypes ContextTypes => inner.ContextTypes;

    protected ProxyMesh Inner => inner;

    public override ValueTask PublishWithAsync<T>(RequestContext? context, string key, T value, CancellationToken cancellationToken) =>
        inner.PublishWithAsync(context, key, value, cancellationToken);

    public override IAsyncEnumerable<MeshEvent<T>> ListenTo<T>(
        Topic<T> topic, string key, TopicListenOptions options, CancellationToken cancellationToken) =>
        inner.ListenTo(topic, key, options, cancellationToken);

    public override ValueTask<RequestResult> SendAsync(
        string service, string key, ReadOnlyMemory<byte> payload, RequestOptions options, CancellationToken cancellationToken) =>
        inner.SendAsync(service, key, payload, options, cancellationToken);

    public override ValueTask SendMessagesAsync(
        Action<IOutgoingMessages> write, SendOptions options, RequestContext? context, CancellationToken cancellationToken) =>
        inner.SendMessagesAsync(write, options, context, cancellationToken);

    public override ValueTask<object?> ReadJobAsync(string service, string id, RequestContext? context, CancellationToken cancellationToken) =>
        inner.ReadJobAsync(service, id, context, cancellationToken);

    public override ValueTask<bool> EndJobAsync(string service, string id, RequestContext? context, CancellationToken cancellationToken) =>
        inner.EndJobAsync(service, id, context, cancellationToken);

    public override ValueTask<RequestResult> SendQueryAsync(
        string service, ReadOnlyMemory<byte> query, RequestOptions options, CancellationToken cancellationToken) =>
        inner.SendQueryAsync(service, query, options, cancellationToken);
}
