using System.Collections.Immutable;
using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Node.Startup;

namespace Mesh.Node.Cli;

/// <summary>Summarizes a valid configuration: the values that operators get wrong.</summary>
internal static class ConfigReport
{
    internal static IEnumerable<string> Lines(ImmutableArray<NodePlan> plans, ImmutableArray<string> files) =>
    [
        $"  files     {string.Join(", ", files)}",
        .. plans.SelectMany(OfNode),
        .. plans.SelectMany(plan => plan.Unread).Select(variable => $"  unused    {variable}"),
    ];

    private static IEnumerable<string> OfNode(NodePlan plan)
    {
        var node = plan.Options.Node;
        var voter = NodeRoles.IsVoter(node) ? ", a voter" : string.Empty;
        yield return $"  node      {node.Name}, weight {node.Weight}{voter}";
        yield return $"  control   {AkkaConfig.AddressOf(new HostPort(node.Hostname, node.Port), plan.Options.Tls.Files is not null || node.IsReplica)}, "
            + $"listening on {node.BindHostname}";
        yield return $"  data      port {(node.DataPort == 0 ? "chosen by the system" : node.DataPort)}";
        yield return $"  tls       {(plan.Options.Tls.Files is { } files ? files.Certificate : node.IsReplica ? "a new certificate at each start" : "none")}";
        yield return $"  seeds     {DescribeSeeds(node)}";
        yield return $"  roles     {(node.Roles.IsEmpty ? "none configured" : string.Join(", ", node.Roles))}";
        yield return $"  services  {string.Join(", ", plan.Options.Services.Select(OfService).DefaultIfEmpty("none"))}";
        yield return $"  state     {OfState(plan.Options.State)}";
        yield return $"  gateway   {plan.Gateway.ListenUrl}";
        yield return $"  pbm       {plan.Options.Pbm.Host}:{plan.Options.Pbm.Port}";
    }

    private static string DescribeSeeds(NodeOptions node)
    {
        if (node.IsReplica)
        {
            return "none (replica mode: the node finds its cluster in the database)";
        }

        return node.Seeds.IsEmpty ? "none (single-node cluster)" : string.Join(", ", node.Seeds);
    }

    private static string OfState(StateOptions state) =>
        state.Provider?.DisplayName ?? (state.WhyMissing is { } why ? $"none: {why}" : "in memory");

    private static string OfService(ServiceDefinition service) =>
        $"{service.Name} ({service.Type?.FullName ?? "offered elsewhere"})";
}
