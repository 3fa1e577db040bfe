using System.Text.Json;
using Mesh.Broadcasting;
using Mesh.TypedServices;

namespace Mesh.Capabilities;

/// <summary>Validates and serializes an event that is being published.</summary>
internal static class EventCheck
{
    /// <summary>A topic's key copies an event for each subscriber of a page, in one commit.</summary>
    public const int MaxEventBytes = 64 * 1024;

    /// <summary>Returns where an event goes, and its JSON.</summary>
    /// <exception cref="ArgumentException">The event cannot be published.</exception>
    public static (TopicKey To, byte[] Json) Serialize<T>(
        string key, T value, JsonSerializerOptions json, int maxPayloadBytes, EventTypeCheck? subscribers = null)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(value);
        var (topic, written) = Write(value, json);
        var (to, most) = (TopicKey.Checked(topic.Name, key), Math.Min(MaxEventBytes, maxPayloadBytes / 2));
        subscribers?.Validate(topic, written);
        return written.Length <= most
            ? (to, written)
            : throw new ArgumentException(
                $"Cannot publish an event to '{topic.Name}': the event has {written.Length} bytes as JSON; the maximum is {most} (half of "
                + $"mesh.requests.max-payload, and never more than {MaxEventBytes}). Store the data elsewhere, and publish its id.",
                nameof(value));
    }

    /// <summary>The static type chooses the topic. The value's own type does so only if the static type cannot hold the value.</summary>
    private static (Topic Topic, byte[] Json) Write<T>(T value, JsonSerializerOptions json)
        where T : notnull
    {
        var ownType = value.GetType();
        if (Topic.Read(typeof(T), json).Topic is { } declared)
        {
            try
            {
                return (declared, declared.Write(value));
            }
            catch (MeshException lost) when (lost.Code == "derived-type" && ownType != typeof(T))
            {
                // If a member of the value has caused this error, the second attempt reports it.
            }
        }

        var (own, error) = Topic.Read(ownType, json);
        return own is null ? throw new ArgumentException(error, nameof(T)) : (own, own.Write(value));
    }
}
