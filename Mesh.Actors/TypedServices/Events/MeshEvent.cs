using System.Text.Json.Serialization;

namespace Mesh;

/// <summary>An event, with where it was published.</summary>
/// <typeparam name="T">The event's type.</typeparam>
public sealed record MeshEvent<T>
{
    /// <summary>Creates an event as subscribers and listeners get it.</summary>
    /// <param name="key">See <see cref="Key"/>.</param>
    /// <param name="number">See <see cref="Number"/>.</param>
    /// <param name="value">See <see cref="Value"/>.</param>
    public MeshEvent(string key, long number, T value) => (Key, Number, Value) = (key, number, value);

    /// <summary>The topic's key.</summary>
    [JsonPropertyName("key")]
    public string Key { get; }

    /// <summary>
    /// Counts the events of the topic's key, from 1 on: a listener that finds a gap has missed some. Without a store it begins again
    /// when the key moves, or has been idle without subscribers.
    /// </summary>
    [JsonPropertyName("number")]
    public long Number { get; }

    /// <summary>What was published.</summary>
    [JsonPropertyName("value")]
    public T Value { get; }
}
