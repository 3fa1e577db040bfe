using System.Collections.Immutable;
using Mesh.Administration;
using Mesh.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>The features of a node.</summary>
internal static class NodeFeatures
{
    /// <summary>Creates them, in the order of their readiness checks.</summary>
    /// <param name="node">The core of the node.</param>
    /// <param name="options">Its options.</param>
    /// <param name="services">What depends on the node itself, such as its store, can be resolved only after this call.</param>
    public static ImmutableArray<INodeFeature> Of(ManagedNode node, MeshOptions options, IServiceProvider services) =>
    [
        new HistoryFeature(node),
        new RingAgreementFeature(node),
        new CertificateDisputeFeature(node),
        new StoreWatchFeature(node, services),
        new MissingStoreFeature(node),
        new ReplicaModeFeature(node),
        new MessageRoutesFeature(services),
        new SubscriberWaitFeature(node, services),
        new LateSerializerFeature(node.Context, options, services),
        new PolledAlarms("messages", () => ParkedMessages.AlarmsOf(services.GetService<WorkCountCache>()?.PeekSwept() ?? [])),
        new PolledAlarms("requests", () => HungRequests.AlarmsOf(node.Context.Name, node.Services.All)),
    ];

    private sealed record PolledAlarms(string Name, Func<IEnumerable<Alarm>> Poll) : INodeFeature
    {
        public IEnumerable<Alarm> PollAlarms() => Poll();
    }
}
