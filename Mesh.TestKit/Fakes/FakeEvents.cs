using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using Mesh.TypedServices;

namespace Mesh;

/// <summary>
/// Keeps the events and subscriptions of a service that a test creates with <c>new</c>. It refuses the events that a node refuses.
/// </summary>
public sealed class FakeEvents : IEvents
{
    private readonly ConcurrentQueue<PublishedEvent> _published = new();
    private readonly SortedSet<string> _subscriptions = new(StringComparer.Ordinal); // also the lock
    private readonly string _key;
    private readonly JsonSerializerOptions _json;

    /// <summary>Creates the events of a key, which has published none.</summary>
    /// <param name="key">The key of the request.</param>
    public FakeEvents(string key)
        : this(key, ContractJson.Options)
    {
    }

    /// <summary>Creates the events of a key, for types that need more than the default JSON.</summary>
    /// <param name="key">The key of the request.</param>
    /// <param name="configureJson">What the nodes give to <see cref="MeshBuilder.ConfigureJson"/>.</param>
    public FakeEvents(string key, Action<JsonSerializerOptions> configureJson)
        : this(key, ContractJson.With(configureJson))
    {
    }

    private FakeEvents(string key, JsonSerializerOptions json) =>
        (_key, _json) = (key ?? throw new ArgumentNullException(nameof(key)), json);

    /// <summary>What was published, in its order.</summary>
    public IReadOnlyList<PublishedEvent> Published => [.. _published];

    /// <summary>What the key has subscribed to, each as <c>order-placed/anna</c>, sorted.</summary>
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
        var (to, json) = RequestEvents.Check(key, value, _json, FakeMessages.MaxBytes);
        _published.Enqueue(new(to.Topic, to.Key, value, Encoding.UTF8.GetString(json)));
    }

    /// <inheritdoc/>
    public void Subscribe<T>(string key)
        where T : notnull => Change<T>(key, _subscriptions.Add);

    /// <inheritdoc/>
    public void Unsubscribe<T>(string key)
        where T : notnull => Change<T>(key, _subscriptions.Remove);

    /// <summary>Returns what was published, one line for each event: <c>order-placed/anna {"total":9}</c>.</summary>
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

/// <summary>An event that a service has published.</summary>
public sealed class PublishedEvent
{
    private readonly string _json;

    internal PublishedEvent(string topic, string key, object value, string json) => (Topic, Key, Value, _json) = (topic, key, value, json);

    /// <summary>The topic's name.</summary>
    public string Topic { get; }

    /// <summary>The topic's key.</summary>
    public string Key { get; }

    /// <summary>The object that was published.</summary>
    public object Value { get; }

    /// <summary>Returns for example <c>order-placed/anna {"total":9}</c>.</summary>
    public override string ToString() => $"{Topic}/{Key} {_json}";
}
