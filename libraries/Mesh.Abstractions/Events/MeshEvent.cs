using System.Text.Json.Serialization;

namespace Mesh;

/// <summary>An event, together with its topic key and its sequence number.</summary>
/// <typeparam name="T">The event type.</typeparam>
public sealed record MeshEvent<T>
{
    /// <summary>Creates an event like the one that subscribers and listeners receive.</summary>
    /// <param name="key">The topic key.</param>
    /// <param name="number">The sequence number of the event within the topic key.</param>
    /// <param name="value">The published event.</param>
    public MeshEvent(string key, long number, T value) => (Key, Number, Value) = (key, number, value);

    /// <summary>The topic key to which the event was published.</summary>
    [JsonPropertyName("key")]
    public string Key { get; }

    /// <summary>
    /// The sequence number of the event within its topic key, starting at 1. A gap in the numbers means that a listener has missed events.
    /// </summary>
    /// <remarks>
    /// The numbers restart when the topic key expires. Without a store, they also restart when the topic key moves to another node, or has
    /// been idle without subscribers. The numbers of a transient topic start at a random value, which changes when the key moves.
    /// </remarks>
    [JsonPropertyName("number")]
    public long Number { get; }

    /// <summary>The published event.</summary>
    [JsonPropertyName("value")]
    public T Value { get; }
}
