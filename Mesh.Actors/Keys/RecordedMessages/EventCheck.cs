using System.Text.Json;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Validates and serializes an event that is being published.</summary>
internal static class EventCheck
{
    /// <summary>The maximum size of an event. A topic key copies an event for each subscriber of a page, in one commit.</summary>
    public const int MaxEventBytes = 64 * 1024;

    /// <summary>Returns where an event goes, and its JSON, which may have the mark of a <see cref="RestrictedEvent"/>.</summary>
    /// <exception cref="ArgumentException">The event cannot be published.</exception>
    public static (TopicKey To, byte[] Json) Serialize<T>(
        string key, T value, JsonSerializerOptions json, int maxPayloadBytes, EventTypeCheck? subscribers = null)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(value);
        var (topic, written) = Write(value, json);
        var (to, limit) = (TopicKey.Checked(topic.Name, key), Math.Min(MaxEventBytes, maxPayloadBytes / 2));
        subscribers?.Validate(topic);
        return written.Length <= limit
            ? (to, EventPolicies.Of(topic.Type, value.GetType()) is [_, ..] policies ? RestrictedEvent.Mark(policies, written) : written)
            : throw new ArgumentException(
                $"Cannot publish an event to '{topic.Name}': the event has {written.Length} bytes as JSON; the maximum is {limit} (half of "
                + $"mesh.requests.max-payload, and never more than {MaxEventBytes}). Store the data elsewhere, and publish its id.",
                nameof(value));
    }

    /// <summary>Returns the name that a derived type of a topic has in JSON; null for any other type.</summary>
    public static string? FindDiscriminator(Type type, JsonSerializerOptions json)
    {
        var derived = Topic.Read(type, json).Topic is { } topic ? json.GetTypeInfo(topic.Type).PolymorphismOptions?.DerivedTypes : null;
        return derived?.FirstOrDefault(candidate => candidate.DerivedType == type).TypeDiscriminator?.ToString();
    }

    /// <summary>
    /// Serializes an event. The static type determines the topic. The runtime type is used only if the static type cannot hold the value.
    /// </summary>
    private static (Topic Topic, byte[] Json) Write<T>(T value, JsonSerializerOptions json)
        where T : notnull
    {
        var runtimeType = value.GetType();
        if (Topic.Read(typeof(T), json).Topic is { } declared)
        {
            try
            {
                return (declared, declared.Write(value));
            }
            catch (MeshException exception) when (exception.Code == "derived-type" && runtimeType != typeof(T))
            {
                // If a member of the value has caused this error, the second attempt reports it.
            }
        }

        var (runtimeTopic, error) = Topic.Read(runtimeType, json);
        return runtimeTopic is null ? throw new ArgumentException(error, nameof(T)) : (runtimeTopic, runtimeTopic.Write(value));
    }
}
