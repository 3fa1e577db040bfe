using Mesh.Configuration;
using Mesh.Identity;
using Mesh.Membership;

namespace Mesh.TypedServices;

/// <summary>A service that has a method for the events of a topic. Its nodes say so in a role.</summary>
/// <param name="Topic">The topic's name.</param>
/// <param name="Service">The service's name.</param>
/// <param name="ByRequest">See <see cref="OnAttribute{T}.ByRequest"/>.</param>
internal readonly record struct Subscription(string Topic, string Service, bool ByRequest = false)
{
    private const string ByRequestMark = "by-request";

    /// <summary>Returns those of a contract.</summary>
    public static IEnumerable<Subscription> Of(ServiceContract contract) =>
        contract.Methods.Select(method => method.On).OfType<EventMethod>()
            .Select(on => new Subscription(on.Topic.Name, contract.Name, on.ByRequest));

    /// <summary>Returns those of all members, each once.</summary>
    public static IEnumerable<Subscription> Of(MeshView view) => view.Members.SelectMany(member => member.Roles)
        .Where(role => role.StartsWith(NodeRoles.EventsPrefix, StringComparison.Ordinal))
        .Distinct()
        .Select(role => role.Split(':'))
        .Where(parts => parts.Length >= 3 && NameRules.IsService(parts[1]) && NameRules.IsService(parts[2]))
        .Select(parts => new Subscription(parts[1], parts[2], parts is [_, _, _, ByRequestMark]));

    public string ToRole() => $"{NodeRoles.EventsPrefix}{Topic}:{Service}{(ByRequest ? $":{ByRequestMark}" : "")}";
}
