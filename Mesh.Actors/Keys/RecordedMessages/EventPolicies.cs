using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Mesh.TypedServices;
using Microsoft.AspNetCore.Authorization;

namespace Mesh.Keys;

/// <summary>Gives the authorization attributes of event types IDs that are the same in every program. See <see cref="RestrictedEvent"/>.</summary>
internal static class EventPolicies
{
    /// <summary>The number of hexadecimal digits in an ID.</summary>
    private const int IdLength = 8;

    private static readonly ConcurrentDictionary<(Type Topic, Type Event), byte[]> ByType = new();

    /// <summary>Returns the IDs that an event needs, without separators.</summary>
    /// <remarks><c>[AllowAnonymous]</c> on the topic's type does not lift those of a derived type.</remarks>
    public static byte[] Of(Type topicType, Type eventType) => ByType.GetOrAdd((topicType, eventType), static types =>
    {
        var ofTopic = types.Topic.GetCustomAttributes(inherit: true);
        var ids = Identify(types.Event, types.Event.GetCustomAttributes(inherit: true).Except(ofTopic))
            .Concat(Identify(types.Topic, AttributePolicy.IsRequired(ofTopic) ? ofTopic : []));
        return Encoding.ASCII.GetBytes(string.Concat(ids));
    });

    /// <summary>Whether each required ID is among the IDs that a listener has passed.</summary>
    public static bool AreAmong(ReadOnlySpan<byte> required, ReadOnlySpan<byte> passed) => required.IsEmpty
        || (required.Length >= IdLength && passed.IndexOf(required[..IdLength]) >= 0 && AreAmong(required[IdLength..], passed));

    private static IEnumerable<string> Identify(Type target, IEnumerable<object> attributes) =>
        attributes.Where(AttributePolicy.Restricts).Select(attribute => GetId(target, attribute));

    private static string GetId(Type target, object attribute)
    {
        var data = attribute as IAuthorizeData;
        var arguments = attribute is IAuthorizationRequirementData ? string.Join('\n', ListArguments(target, attribute.GetType())) : "";
        var text = $"{attribute.GetType().Name}\n{data?.Policy}\n{data?.Roles}\n{data?.AuthenticationSchemes}{arguments}";
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..IdLength];
    }

    /// <summary>Returns the arguments of each use of an attribute on a type and its base types. Requirements have no comparable form.</summary>
    private static IEnumerable<object> ListArguments(Type? target, Type attributeType) => target is null ? [] : target.CustomAttributes
        .Where(use => use.AttributeType == attributeType)
        .SelectMany(use => use.ConstructorArguments.Cast<object>().Concat(use.NamedArguments.Cast<object>()))
        .Concat(ListArguments(target.BaseType, attributeType));
}
