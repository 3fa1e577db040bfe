using Mesh.Administration;
using Mesh.Configuration;
using Mesh.Primitives;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>Compares the defaults with those of other nodes.</summary>
/// <remarks>A node without a level raises no alarm, because such nodes were always allowed to differ.</remarks>
internal sealed class DefaultsFeature(NodeContext node, MeshOptions options, IServiceProvider services) : INodeFeature
{
    public string Name => "defaults";

    public FeatureActor? DescribeActor(FeatureContext context)
    {
        if (options.DefaultsLevel == DefaultsLevels.None)
        {
            return null;
        }

        var own = services.GetRequiredService<NodeDefaults>();
        return new(Name, publish => ActorProps.Create(() => new DefaultsActor(node, own, context.Queries, publish)));
    }
}
