using System.Diagnostics.Metrics;
using Akka.Actor;
using Mesh.Administration;
using Mesh.Configuration;
using Mesh.Hosting;
using Mesh.Primitives;

namespace Mesh.Upstreams;

/// <summary>Keeps the registry of HTTP servers, their health and the routes to them, on a node that has a gateway.</summary>
internal sealed class UpstreamsFeature(UpstreamRegistry registry, IServiceProvider nodeServices, IServiceProvider gatewayServices) : INodeFeature
{
    public string Name => "upstreams";

    public ReadinessCheck Readiness =>
        new(Name, registry.IsLoaded ? null : "this node has not loaded the list of upstreams from the cluster yet.");

    public FeatureActor? DescribeActor(FeatureContext context)
    {
        var node = nodeServices.GetRequiredService<ManagedNode>();
        var options = UpstreamRoutingOptions.Create(gatewayServices.GetRequiredService<HttpOptions>(), nodeServices.GetRequiredService<MeshOptions>());
        var prober = gatewayServices.GetRequiredService<IInstanceProber>();
        var replicator = UpstreamReplicator.Start((ExtendedActorSystem)nodeServices.GetRequiredService<ActorSystem>(), options.Http.Store);
        UpstreamMeter.Create(nodeServices.GetRequiredService<IMeterFactory>().Create(MeshMeters.Upstreams), registry);
        return new(Name, _ => ActorProps.Create(() => new UpstreamsActor(
            node.Context, options, registry, replicator, prober, () => node.State.View, () => node.State.Doubt)));
    }
}
