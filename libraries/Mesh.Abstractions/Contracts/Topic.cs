using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using Mesh.Contracts;

namespace Mesh.TypedServices;

/// <summary>A topic with the type of its events. Immutable.</summary>
internal abstract class Topic(string name, Type type)
{
    private static readonly ConditionalWeakTable<JsonSerializerOptions, ConcurrentDictionary<Type, (Topic?, string?)>> Known = [];

    public string Name => name;

    /// <summary>The type that subscribers and listeners take; publishers may have one that derives from it.</summary>
    public Type Type => type;

    /// <summary>Returns the topic of an event's type, or why it has none.</summary>
    public static (Topic? Topic, string? Fault) Read(Type events, JsonSerializerOptions json) =>
        Known.GetOrCreateValue(json).GetOrAdd(events, Create, json);

    /// <summary>Returns the topic of an event's type.</summary>
    /// <exception cref="ArgumentException">It has none.</exception>
    public static Topic Of<T>(JsonSerializerOptions json) =>
        Read(typeof(T), json) is var (topic, fault) && topic is not null ? topic : throw new ArgumentException(fault, nameof(T));

    /// <summary>Returns the topic whose events are taken as this type.</summary>
    /// <exception cref="ArgumentException">There is none.</exception>
    public static Topic<T> Taken<T>(JsonSerializerOptions json)
    {
        var topic = Of<T>(json);
        return topic.FaultOfTaking(typeof(T)) is { } fault ? throw new ArgumentException(fault, nameof(T)) : (Topic<T>)topic;
    }

    /// <summary>Says why the topic's events can't be taken as a type, or returns null.</summary>
    public string? FaultOfTaking(Type taken) => taken == type
        ? null
        : $"{TypeNames.Of(taken)} is only one of the event types of the topic '{name}'. Subscribe or listen to the base type "
            + $"{TypeNames.Of(type)} instead.";

    /// <summary>Returns the type that defines the topic of an event type, and the topic's name. Validates neither.</summary>
    public static (Type Type, string? Name) Identify(Type events)
    {
        var type = BaseOf(events);
        var given = type.GetCustomAttribute<MeshTopicAttribute>(inherit: false);
        return (type, given is null ? JsonNamingPolicy.KebabCaseLower.ConvertName(type.DeclaringType?.Name + type.Name) : given.Name);
    }

    /// <summary>Returns an event as JSON.</summary>
    public abstract byte[] Write(object value);

    private static (Topic?, string?) Create(Type events, JsonSerializerOptions json)
    {
        var (type, name) = Identify(events);
        var isNamed = type.IsDefined(typeof(MeshTopicAttribute), inherit: false);
        if (!isNamed && (type.IsGenericType || type.IsArray || type.Assembly == typeof(object).Assembly))
        {
            return (null, $"{TypeNames.Of(type)} is not a valid event type, because it has no topic name. Declare your own record for the "
                + "event, and pass the event as that type. If the type is generic, add [MeshTopic(\"name\")].");
        }

        if (name is null || !NameSyntax.IsValid(name))
        {
            return (null, $"The topic name \"{name}\" of {TypeNames.Of(type)} is invalid. Use [MeshTopic] to set a name of 1 to 63 "
                + "lowercase letters, digits and hyphens, starting with a letter.");
        }

        var faults = new JsonTypeCheck(json, type.Assembly).FaultsOf(type, "the event").ToArray();
        return faults.Length > 0
            ? (null, $"{TypeNames.Of(type)} cannot be published: {string.Join(' ', faults)}")
            : ((Topic)Activator.CreateInstance(typeof(Topic<>).MakeGenericType(type), name, json)!, null);
    }

    /// <summary>The nearest type that names a topic; otherwise the farthest one that names its derived types, or the type itself.</summary>
    private static Type BaseOf(Type events)
    {
        var line = new List<Type>();
        for (var type = events; type is not null; type = type.BaseType)
        {
            line.Add(type);
        }

        line.AddRange(events.GetInterfaces().OrderBy(type => type.FullName, StringComparer.Ordinal));
        return line.Find(type => type.IsDefined(typeof(MeshTopicAttribute), inherit: false))
            ?? line.FindLast(type => type.IsDefined(typeof(JsonDerivedTypeAttribute), inherit: false))
            ?? events;
    }
}

/// <inheritdoc/>
internal sealed class Topic<T>(string name, JsonSerializerOptions json) : Topic(name, typeof(T))
{
    private static readonly bool IsImmutable = Immutability.Of(typeof(T));

    private readonly ValueJson<T> _json = new(json);

    /// <inheritdoc/>
    public override byte[] Write(object value) => _json.Write((T)value, "the event");

    /// <summary>Reads an event for a listener. The listeners of a node share one that none of them can change.</summary>
    /// <exception cref="MeshException">It is not of this type.</exception>
    public MeshEvent<T> Read(string key, LiveEvent live)
    {
        if (live.Shared is MeshEvent<T> shared)
        {
            return shared;
        }

        try
        {
            var read = new MeshEvent<T>(key, live.Number, _json.ReadChecked(live.Json) ?? throw new JsonException("The event is null."));
            live.Shared = IsImmutable ? read : null;
            return read;
        }
        catch (Exception fault) when (InvalidValue.Caused(fault))
        {
            throw new MeshException(
                "unreadable-event",
                $"Cannot read event {live.Number} of {Name}/{key} as {TypeNames.Of(Type)}. Check that publisher and listener use "
                + $"compatible event types. Cause: {fault.ReadMessage()}",
                Outcome.Replied,
                Reason.Malformed,
                fault);
        }
    }
}
