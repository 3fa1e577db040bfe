using System.Runtime.CompilerServices;

namespace Mesh.Membership;

/// <summary>What the roles of all members of a service say together. Requests and sweeps read it, so it is computed once for each view.</summary>
internal sealed class ServiceFacts
{
    // A field of ServiceView would take part in the record's equality, and a copy with other members would keep the old facts.
    private static readonly ConditionalWeakTable<ServiceView, ServiceFacts> Cache = new();

    private ServiceFacts(ServiceView service)
    {
        var (name, members) = (service.Name, service.Members);
        AnyStoresState = members.Any(member => member.StoresStateOf(name));
        AllDeliverMail = members.All(member => member.DeliversMailOf(name));
        HasMixedStateVersions = members.Select(member => member.StateVersionOf(name)).Distinct().Count() > 1;
        MailNodes = members.Where(member => member.Reachable && member.DeliversMailOf(name))
            .Select(member => member.Name)
            .Order(StringComparer.Ordinal)
            .ToArray();
    }

    public bool AnyStoresState { get; }

    public bool AllDeliverMail { get; }

    public bool HasMixedStateVersions { get; }

    /// <summary>The sorted names of the reachable members that deliver the service's mail.</summary>
    public string[] MailNodes { get; }

    public static ServiceFacts Get(ServiceView service) => Cache.GetValue(service, static view => new ServiceFacts(view));
}
