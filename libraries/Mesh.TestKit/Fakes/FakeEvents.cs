using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using Mesh.Keys;
using Mesh.TypedServices;

namespace Mesh;

/// <summary>
/// A fake <see cref="IEvents"/> for unit tests that create a service with <c>new</c>. It records events and subscriptions, and validates
/// event types, keys and sizes as a node does.
/// </summary>
public sealed class FakeEvents : IEvents
{
    private readonly ConcurrentQueue<PublishedEvent> _published = new();
    private readonly SortedSet<string> _subscriptions = new(StringComparer.Ordinal); // also the lock
    private readonly string _key;
    private readonly JsonSerializerOptions _json;

    /// <summary>Creates a fake with no events and no subscriptions.</summary>
    /// <param name="key">The key of the request.</param>
    public FakeEvents(string key)
        : this(key, ContractJson.Options)
    {
    }

    /// <summary>Creates a fake for event types that need custom JSON options.</summary>
    /// <param name="key">The key of the request.</param>
    /// <param name="configureJson">The delegate that your application passes to <see cref="MeshBuilder.ConfigureJson"/>.</param>
    public FakeEvents(string key, Action<JsonSerializerOptions> configureJson)
        : this(key, ContractJson.With(configureJson))
    {
    }

    internal FakeEvents(string key, JsonSerializerOptions json) =>
        (_key, _json) = (key ?? throw new ArgumentNullException(nameof(key)), json);

    /// <summary>The published events, in the order of publication.</summary>
    public IReadOnlyList<PublishedEvent> Published => [.. _published];

    /// <summary>The topic keys to which the service has subscribed, sorted. Each entry has the form <c>order-placed/anna</c>.</summary>
    public IReadOnlyList<string> Subscriptions
    {
        get
        {
            lock (_subscriptions)
            {
                return [.. _subscriptions];
            }
        }
    }

    /// <inheritdoc/>
    public void Publish<T>(T value)
        where T : notnull => Publish(_key, value);

    /// <inheritdoc/>
    public void Publish<T>(string key, T value)
        where T : notnull
    {
        var (to, json) = EventCheck.Serialize(key, value, _json, FakeMessages.MaxBytes);
        _published.Enqueue(new(to.Topic, to.Key, value, Encoding.UTF8.GetString(RestrictedEvent.Split(json).Json.Span)));
    }

    /// <inheritdoc/>
    public void Subscribe<T>(string key)
        where T : notnull => Change<T>(key, _subscriptions.Add);

    /// <inheritdoc/>
    public void Unsubscribe<T>(string key)
        where T : notnull => Change<T>(key, _subscriptions.Remove);

    /// <summary>Returns the published events, one on each line, for example <c>order-placed/anna {"total":9}</c>.</summary>
    public override string ToString() => string.Join('\n', Published);

    private void Change<T>(string key, Func<string, bool> change)
    {
        var to = TopicKey.Checked(Topic.Taken<T>(_json).Name, key);
        lock (_subscriptions)
        {
            change(to.ToString());
        }
    }
}

/// <summary>An event that a service has published to a <see cref="FakeEvents"/>.</summary>
public sealed class PublishedEvent
{
    private readonly string _json;

    internal PublishedEvent(string topic, string key, object value, string json) => (Topic, Key, Value, _json) = (topic, key, value, json);

    /// <summary>The name of the topic.</summary>
    public string Topic { get; }

    /// <summary>The topic key.</summary>
    public string Key { get; }

    /// <summary>The object that was published.</summary>
    public object Value { get; }

    /// <summary>Returns the topic, the key and the JSON of the event, for example <c>order-placed/anna {"total":9}</c>.</summary>
    public override string ToString() => $"{Topic}/{Key} {_json}";
}
