using Mesh.Hosting;
using Mesh.Primitives;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Mesh.Upstreams;

/// <summary>Registers the registry of upstreams, and adds it to a node.</summary>
internal static class UpstreamHosting
{
    public static void AddMeshUpstreams(this IServiceCollection services)
    {
        services.TryAddSingleton(provider => ReadOptions(provider.GetRequiredService<Deployment>().Reader));
        services.TryAddSingleton(provider => provider.GetRequiredService<UpstreamOptions>().Http);

        // An application can map several gateways, which share the node's registry.
        services.TryAddSingleton(provider => provider.GetRequiredService<NodeModules>().Find<UpstreamRegistry>()
            ?? new(new(provider.GetRequiredService<UpstreamOptions>().Sections, provider.GetRequiredService<Deployment>().Settings)));
    }

    /// <summary>Makes a node keep the registry once it starts, unless another gateway has done so.</summary>
    /// <param name="node">The node's services.</param>
    /// <param name="gateway">The gateway's services. An embedded gateway has its own container.</param>
    /// <exception cref="MeshConfigurationException">The settings of upstreams are invalid.</exception>
    public static void AddToNode(IServiceProvider node, IServiceProvider gateway)
    {
        var modules = node.GetRequiredService<NodeModules>();
        if (modules.Find<UpstreamRegistry>() is null)
        {
            var registry = gateway.GetRequiredService<UpstreamRegistry>();
            modules.Add(registry, new UpstreamsFeature(registry, node, gateway), new UpstreamsCommand(registry), UpstreamFormat.Instance);
        }
    }

    private static UpstreamOptions ReadOptions(SettingsReader settings)
    {
        var options = UpstreamOptions.Read(settings);
        if (StoreFolder.FaultOf(options.Http.Store) is { } unwritable)
        {
            settings.Fault(unwritable);
        }

        return settings.Faults.IsEmpty ? options : throw new MeshConfigurationException(settings.Faults);
    }
}
