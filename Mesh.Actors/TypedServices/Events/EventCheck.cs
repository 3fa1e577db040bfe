using System.Text.Json;

namespace Mesh.TypedServices;

/// <summary>Validates and serializes an event that is being published.</summary>
internal static class EventCheck
{
    /// <summary>A topic's key copies an event for each subscriber of a page, in one commit.</summary>
    public const int MaxEventBytes = 64 * 1024;

    /// <summary>Returns where an event goes, and its JSON.</summary>
    /// <exception cref="ArgumentException">The event cannot be published.</exception>
    public static (TopicKey To, byte[] Json) Serialize<T>(string key, T value, JsonSerializerOptions json, int maxPayloadBytes)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(value);
        var topic = Topic.Of<T>(json);
        var (to, written, most) = (TopicKey.Checked(topic.Name, key), topic.Write(value), Math.Min(MaxEventBytes, maxPayloadBytes / 2));
        return written.Length <= most
            ? (to, written)
            : throw new ArgumentException(
                $"Cannot publish an event to '{topic.Name}': the event has {written.Length} bytes as JSON; the maximum is {most} (half of "
                + $"mesh.requests.max-payload, and never more than {MaxEventBytes}). Store the data elsewhere, and publish its id.",
                nameof(value));
    }
}
