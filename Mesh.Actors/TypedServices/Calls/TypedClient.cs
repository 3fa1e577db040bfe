using System.Runtime.CompilerServices;
using System.Text.Json;
using Mesh.Primitives;

namespace Mesh.TypedServices;

/// <summary>Gives callers the contracts of services, and sends their calls like any other request.</summary>
/// <param name="client">Sends them.</param>
/// <param name="defaultDeadline">The deadline of calls that set none.</param>
/// <param name="clock">The clock of the deadlines.</param>
/// <param name="json">JSON options for the types of contracts; null for the default.</param>
internal sealed class TypedClient(MeshClient client, TimeSpan defaultDeadline, TimeProvider clock, JsonSerializerOptions? json = null)
    : IMesh
{
    private static readonly TimeSpan ShortestDeadline = TimeSpan.FromMilliseconds(1);

    private readonly JsonSerializerOptions _json = json ?? ContractJson.Options;

    /// <summary>The listeners of the node; null only in tests that have none.</summary>
    public Listeners? Listeners { get; init; }

    public T Get<T>(string key)
        where T : class => Get<T>(key, default, caller: null);

    public T Get<T>(string key, RequestOptions options)
        where T : class => Get<T>(key, options, caller: null);

    /// <inheritdoc cref="ContractProxy.For"/>
    public T Get<T>(string key, in RequestOptions options, RequestMesh? caller)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(key);
        return (T)(object)Known<T>.Prototypes.GetValue(_json, PrototypeOf<T>).For(this, key, options, caller);
    }

    public IAsyncEnumerable<MeshEvent<T>> Listen<T>(string key, CancellationToken cancellation = default)
        where T : notnull => Listen<T>(key, new TopicListenOptions(), cancellation);

    public IAsyncEnumerable<MeshEvent<T>> ListenAfter<T>(string key, long after, CancellationToken cancellation = default)
        where T : notnull
    {
        ArgumentOutOfRangeException.ThrowIfNegative(after);
        return Listen<T>(key, new() { After = after }, cancellation);
    }

    /// <summary>Checks its arguments at once, and not when the enumeration begins.</summary>
    public IAsyncEnumerable<MeshEvent<T>> Listen<T>(string key, TopicListenOptions options, CancellationToken cancellation)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentOutOfRangeException.ThrowIfNegative(options.After ?? 0, nameof(options));
        var topic = Topic.Taken<T>(_json);
        return ReadAsync(topic, TopicKey.Checked(topic.Name, key), options, cancellation);
    }

    /// <summary>Sends a call, which ends by the deadline of the request that it is made for.</summary>
    public ValueTask<RequestResult> SendAsync(
        string service, string key, ReadOnlyMemory<byte> payload, RequestOptions options, RequestMesh? caller,
        CancellationToken cancellation)
    {
        if (caller is { IsDetached: false })
        {
            options = options with { Caller = caller.Request };
            var left = caller.Until - clock.Monotonic();
            if (left < (options.Deadline ?? defaultDeadline))
            {
                options = options with { Deadline = left > ShortestDeadline ? left : ShortestDeadline };
            }
            else
            {
                options = options with { CallersTimeLeft = left };
            }
        }

        return client.SendAsync(service, key, payload, options, cancellation);
    }

    private async IAsyncEnumerable<MeshEvent<T>> ReadAsync<T>(
        Topic<T> topic, TopicKey key, TopicListenOptions options, [EnumeratorCancellation] CancellationToken cancellation)
    {
        using var listener = Listeners!.Add(key, options.After);
        while (await NextAsync(listener, cancellation).ConfigureAwait(false) is { } run)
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

    /// <summary>Returns null when the program stops: that is no error, and its requests and hosted services must end.</summary>
    private static async ValueTask<EventRun?> NextAsync(TopicListener listener, CancellationToken cancellation)
    {
        try
        {
            return await listener.ReadAsync(cancellation).ConfigureAwait(false);
        }
        catch (MeshException end) when (end.Code == Listeners.StoppedCode)
        {
            return null;
        }
    }

    private static ContractProxy PrototypeOf<T>(JsonSerializerOptions json)
        where T : class
    {
        var (contract, faults) = ServiceContract.Of(typeof(T), json);
        return contract is null
            ? throw new ArgumentException(string.Join(Environment.NewLine, faults), nameof(T))
            : ContractProxy.Prototype<T>(contract);
    }

    /// <summary>The prototypes of a contract by JSON options: almost always there is one entry.</summary>
    private static class Known<T>
        where T : class
    {
        public static readonly ConditionalWeakTable<JsonSerializerOptions, ContractProxy> Prototypes = [];
    }
}
