using Mesh.Administration;
using Mesh.Configuration;
using Mesh.Inspection;
using Mesh.Primitives;
using Mesh.Routing;

namespace Mesh.Hosting;

/// <summary>Reads routing rules as settings on top of this node's own.</summary>
internal sealed class RoutingRulesReader(Deployment deployment) : IRoutingRulesReader
{
    /// <inheritdoc/>
    public RoutingRules Read(string name, string hocon)
    {
        var rules = HoconParser.Parse(new HoconSource(name, hocon));
        if (!rules.Faults.IsEmpty)
        {
            throw new CommandFailedException(string.Join('\n', rules.Faults));
        }

        var all = rules.Values.WithFallback(deployment.Hocon);
        var (options, faults) = MeshOptionsReader.Read(all);
        return options is null
            ? throw new CommandFailedException(string.Join('\n', faults))
            : new RoutingRules(
                options.DefinitionOf,
                options.Ring.PointsPerWeight,
                [.. SettingsTree.Leaves(rules.Values).Keys],
                SettingsTree.Leaves(all).ContainsKey);
    }
}
