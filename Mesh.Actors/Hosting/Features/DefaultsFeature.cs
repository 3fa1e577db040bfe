using Mesh.Administration;
using Mesh.Configuration;
using Mesh.Primitives;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>Logs the level of defaults, and compares it with that of other nodes.</summary>
/// <remarks>A node without a level raises no alarm, because such nodes were always allowed to differ.</remarks>
internal sealed class DefaultsFeature(NodeContext node, MeshOptions options, IServiceProvider services) : INodeFeature
{
    public string Name => "defaults";

    public FeatureActor? DescribeActor(FeatureContext context)
    {
        if (options.DefaultsLevel == DefaultsLevels.None)
        {
            node.Log.DefaultsLevelUsed(
                options.DefaultsLevel,
                "This node has the defaults of Mesh 1.8.1. For the recommended defaults, call UseDefaults or set mesh.defaults.");
            return null;
        }

        var own = services.GetRequiredService<NodeDefaults>();
        var overrides = string.Join(", ", NodeDefaultsReader.FindOverrides(own, services.GetRequiredService<Deployment>().Reader));
        node.Log.DefaultsLevelUsed(options.DefaultsLevel, overrides.Length == 0 ? "No default is overridden." : $"Overridden: {overrides}.");
        return new(Name, publish => ActorProps.Create(() => new DefaultsActor(node, own, context.Queries, publish)));
    }
}
