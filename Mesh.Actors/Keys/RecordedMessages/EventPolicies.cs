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

    /// <summary>Returns the IDs that an event needs. <c>[AllowAnonymous]</c> on the topic's type does not lift those of a derived type.</summary>
    public static byte[] Of(Type topicType, Type eventType) => ByType.GetOrAdd((topicType, eventType), static types =>
    {
        var ofTopic = types.Topic.GetCustomAttributes(inherit: true);
        return Identify(types.Event.GetCustomAttributes(inherit: true).Except(ofTopic).Concat(AttributePolicy.IsRequired(ofTopic) ? ofTopic : []));
    });

    /// <summary>Returns the IDs of the attributes that restrict access, without separators.</summary>
    public static byte[] Identify(IEnumerable<object> attributes) =>
        Encoding.ASCII.GetBytes(string.Concat(attributes.Where(AttributePolicy.Restricts).Select(GetId)));

    /// <summary>Whether each required ID is among the IDs that a listener has passed.</summary>
    public static bool AreAmong(ReadOnlySpan<byte> required, ReadOnlySpan<byte> passed) => required.IsEmpty
        || (required.Length >= IdLength && passed.IndexOf(required[..IdLength]) >= 0 && AreAmong(required[IdLength..], passed));

    private static string GetId(object attribute)
    {
        var data = attribute as IAuthorizeData;
        var text = $"{attribute.GetType().Name}\n{data?.Policy}\n{data?.Roles}\n{data?.AuthenticationSchemes}";
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..IdLength];
    }
}
