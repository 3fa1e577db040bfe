using System.Collections.Immutable;
using Mesh.Configuration;

namespace Mesh.Routing;

/// <summary>The settings that routing decisions depend on.</summary>
/// <param name="DefinitionOf">Returns the definition of a service by name.</param>
/// <param name="PointsPerWeight">How many points on the ring a node of weight 1 has.</param>
/// <param name="Given">The keys of the settings that replace the node's own.</param>
/// <param name="IsSet">Whether they or the node's own have a key, so that its default does not apply.</param>
internal sealed record RoutingRules(
    Func<string, ServiceDefinition> DefinitionOf, int PointsPerWeight, ImmutableArray<string> Given, Func<string, bool> IsSet)
{
    /// <summary>Returns those of <see cref="Given"/> that a replay of these services' decisions does not read.</summary>
    public ImmutableArray<string> UnusedBy(IEnumerable<string> services) =>
    [
        .. Given.Except(services
            .SelectMany(service => new[] { KeyOf(service, "policy"), KeyOf(service, "keyless-policy") })
            .Append("mesh.ring.points-per-weight")),
    ];

    private string KeyOf(string service, string setting) =>
        $"mesh.services.{service}.{setting}" is var own && IsSet(own) ? own : $"mesh.service-defaults.{setting}";
}
