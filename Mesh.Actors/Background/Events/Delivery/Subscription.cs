using Mesh.Configuration;
using Mesh.Identity;
using Mesh.Membership;
using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>A service that has a method for the events of a topic. Its nodes announce the subscription in a role.</summary>
/// <param name="Topic">The topic's name.</param>
/// <param name="Service">The service's name.</param>
/// <param name="ByRequest">See <see cref="OnAttribute{T}.ByRequest"/>.</param>
/// <param name="AllKeysTo">See <see cref="OnAttribute{T}.AllKeysTo"/>.</param>
/// <remarks>
/// A method with <paramref name="AllKeysTo"/> has two subscriptions: a subscription to all keys, and a subscription by request for the
/// service's other keys.
/// </remarks>
internal readonly record struct Subscription(string Topic, string Service, bool ByRequest = false, string? AllKeysTo = null)
{
    private const string ByRequestMark = "by-request";

    /// <summary>Returns the subscriptions of a contract.</summary>
    public static IEnumerable<Subscription> FromContract(ServiceContract contract)
    {
        foreach (var on in contract.Methods.Select(method => method.On).OfType<EventMethod>())
        {
            yield return new(on.Topic.Name, contract.Name, on.ByRequest);
            if (on.AllKeysTo is not null)
            {
                yield return new(on.Topic.Name, contract.Name, AllKeysTo: on.AllKeysTo);
            }
        }
    }

    /// <summary>Returns the subscriptions of all members, without duplicates.</summary>
    public static IEnumerable<Subscription> FromView(MeshView view) =>
        GetRoles(view, NodeRoles.AllEventsPrefix).Concat(GetRoles(view, NodeRoles.EventsPrefix)).Select(ParseRole).OfType<Subscription>();

    /// <summary>Returns only the topic and the service, which all subscriptions of one method share.</summary>
    public Subscription ToMethod() => new(Topic, Service);

    public string ToRole() => AllKeysTo is null
        ? $"{NodeRoles.EventsPrefix}{Topic}:{Service}{(ByRequest ? $":{ByRequestMark}" : "")}"
        : $"{NodeRoles.AllEventsPrefix}{Topic}:{Service}:{AllKeysTo}";

    private static IEnumerable<string> GetRoles(MeshView view, string prefix) =>
        view.Members.SelectMany(member => member.RolesAfter(prefix).Values).Distinct().Select(value => prefix + value);

    private static Subscription? ParseRole(string role)
    {
        var isForAllKeys = role.StartsWith(NodeRoles.AllEventsPrefix, StringComparison.Ordinal);
        if (!(isForAllKeys || role.StartsWith(NodeRoles.EventsPrefix, StringComparison.Ordinal))
            || role.Split(':') is not [_, var topic, var service, .. var rest]
            || !NameRules.IsService(topic)
            || !NameRules.IsService(service))
        {
            return null;
        }

        if (!isForAllKeys)
        {
            return new(topic, service, rest is [ByRequestMark]);
        }

        return rest is [var key] && NameRules.IsService(key) ? new(topic, service, AllKeysTo: key) : null;
    }
}
