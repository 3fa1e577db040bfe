using System.Reflection;
using System.Text;
using System.Text.Json;
using Mesh.Contracts;

namespace Mesh.TypedServices;

/// <summary>How a method of a contract takes events.</summary>
/// <param name="Topic">Whose events.</param>
/// <param name="ByRequest">See <see cref="OnAttribute{T}.ByRequest"/>.</param>
/// <param name="TakesEnvelope">Whether its parameter is a <see cref="MeshEvent{T}"/>.</param>
internal sealed record EventMethod(Topic Topic, bool ByRequest, bool TakesEnvelope)
{
    /// <summary>A delivery names the topic and not the method, so that stored events outlive the method's name.</summary>
    private const string Prefix = "on:";

    /// <summary>See <see cref="OnAttribute{T}.AllKeysTo"/>. If it is set, <see cref="ByRequest"/> holds for all other keys.</summary>
    public string? AllKeysTo { get; init; }

    /// <summary>Whether a key of the service gets the events of a topic's key without subscribing.</summary>
    public bool DeliversByContract(string topicKey, string subscriber) => subscriber == AllKeysTo || (!ByRequest && subscriber == topicKey);

    /// <summary>Returns the name by which the events of a topic call their method. No method of a contract can have it.</summary>
    public static string NameOf(string topic) => Prefix + topic;

    /// <summary>Returns the topic of such a name; null for any other.</summary>
    public static string? TopicOf(string method) => method.StartsWith(Prefix, StringComparison.Ordinal) ? method[Prefix.Length..] : null;

    /// <inheritdoc cref="TopicOf(string)"/>
    public static string? TopicOf(ReadOnlySpan<byte> method) =>
        method.StartsWith("on:"u8) ? TopicOf(Encoding.UTF8.GetString(method)) : null;

    /// <summary>Reads the attribute of a method; null if it has none, or a fault.</summary>
    /// <param name="method">The method.</param>
    /// <param name="json">JSON options for the events.</param>
    /// <param name="fault">Gets each fault, worded as the end of a sentence about the method.</param>
    public static EventMethod? Read(MethodInfo method, JsonSerializerOptions json, Action<string> fault)
    {
        if (method.GetCustomAttributes(inherit: false).OfType<IOnAttribute>().FirstOrDefault() is not { } on)
        {
            return null;
        }

        var name = TypeNames.Of(on.EventType);
        var taken = method.GetParameters().Select(one => one.ParameterType).Where(type => type != typeof(CancellationToken)).ToArray();
        var envelope = typeof(MeshEvent<>).MakeGenericType(on.EventType);
        var (topic, why) = Topic.Read(on.EventType, json);
        why = method.IsDefined(typeof(ReadOnlyAttribute))
            ? $"the method has both [On<{name}>] and [ReadOnly]. An event handler cannot be read-only. Remove [ReadOnly]."
            : taken is not [var type] || (type != on.EventType && type != envelope)
                ? $"the method has [On<{name}>], but its parameters are ({string.Join(", ", taken.Select(TypeNames.Of))}). It must take "
                    + $"one {name} or one MeshEvent<{name}>."
            : why ?? topic!.FaultOfTaking(on.EventType);
        if (on.AllKeysTo is { } key && !NameSyntax.IsValid(key))
        {
            why ??= $"AllKeysTo = \"{key}\" is invalid. The key must be 1 to 63 lowercase letters, digits and hyphens, starting with a "
                + "letter.";
        }

        if (why is not null)
        {
            fault(why);
            return null;
        }

        return new(topic!, on.ByRequest || on.AllKeysTo is not null, taken[0] == envelope) { AllKeysTo = on.AllKeysTo };
    }

    /// <summary>Returns the arguments of a method for an event; null if the bytes are no event.</summary>
    /// <param name="parameter">The method's parameter.</param>
    /// <param name="delivery">A <see cref="TopicMessage"/>.</param>
    public byte[]? ArgumentsOf(ContractParameter parameter, ReadOnlyMemory<byte> delivery) =>
        TopicMessage.Read(delivery) is { Key: not null, Value.IsEmpty: false } message && RestrictedEvent.Split(message.Value).Json is var json
            ?
            [
                .. "{\""u8, .. parameter.EncodedName.EncodedUtf8Bytes, .. "\":"u8,
                .. TakesEnvelope ? (message with { Since = 0, Value = json }).ToJson() : json.Span,
                .. "}"u8,
            ]
            : null;
}
