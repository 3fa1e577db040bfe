using Mesh.Administration;
using Mesh.Primitives;
using Mesh.Upstreams;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>Keeps the registry of HTTP servers, their health and the routes to them, in a program that forwards to them.</summary>
internal sealed class UpstreamsFeature(ManagedNode node, UpstreamRoutingOptions options, IServiceProvider services) : INodeFeature
{
    private readonly UpstreamRegistry _registry = services.GetService<UpstreamRegistry>() ?? new(UpstreamDeclaration.None);

    public string Name => "upstreams";

    public ReadinessCheck Readiness =>
        new(Name, _registry.IsLoaded ? null : "this node has not loaded the list of upstreams from the cluster yet.");

    public FeatureActor? DescribeActor(FeatureContext context)
    {
        var tools = services.GetRequiredService<UpstreamTools>();
        var prober = services.GetService<IInstanceProber>() ?? tools.Prober?.Invoke();
        var resolver = services.GetService<INameResolver>() ?? tools.Resolver?.Invoke();
        return prober is null
            ? null
            : new(Name, _ => ActorProps.Create(() => new UpstreamsActor(
                node.Context, options, _registry, prober, resolver, () => node.State.View, () => node.State.Doubt)));
    }
}
