using Mesh.Background;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.Administration;

/// <summary>Registers the source of the cluster's snapshots, which the dashboard shows.</summary>
internal static class SnapshotRegistration
{
    public static void AddSnapshots(this IServiceCollection services)
    {
        services.AddSingleton<IClusterSnapshotSource>(provider =>
        {
            var node = provider.GetRequiredService<ManagedNode>();
            return new ClusterSnapshotSource(
                node.Context.Name,
                provider.GetRequiredService<INodeQueryClient>(),
                node.History,
                () => SnapshotFacts.Of(node) with { Topics = TopicSnapshot.Of(provider.GetRequiredService<NodeTopics>()) },
                provider.GetRequiredService<TimeProvider>(),
                provider.GetRequiredService<ILoggerFactory>().CreateLogger("Mesh"));
        });
    }
}
