using System.Collections.Immutable;
using Mesh.Configuration;

namespace Mesh.Routing;

/// <summary>The settings that routing decisions depend on.</summary>
/// <param name="DefinitionOf">Returns the definition of a service by name.</param>
/// <param name="PointsPerWeight">How many points on the ring a node of weight 1 has.</param>
/// <param name="Given">The keys of the settings that replace the node's own.</param>
internal sealed record RoutingRules(Func<string, ServiceDefinition> DefinitionOf, int PointsPerWeight, ImmutableArray<string> Given)
{
    /// <summary>Returns those of <see cref="Given"/> that a replay of these services' decisions does not read.</summary>
    public ImmutableArray<string> UnusedBy(IEnumerable<string> services) =>
    [
        .. Given.Except(services
            .Select(service => $"mesh.services.{service}")
            .Append("mesh.service-defaults")
            .SelectMany(section => new[] { $"{section}.policy", $"{section}.keyless-policy" })
            .Append("mesh.ring.points-per-weight")),
    ];
}
