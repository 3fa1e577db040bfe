using Mesh.Background;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary>Registers the components that query the other nodes.</summary>
internal static class NodeQueryRegistration
{
    public static void AddNodeQueries(this IServiceCollection services)
    {
        // The client needs the actor system, which some of its users must not start. They resolve the client on use.
        services.AddSingleton<INodeQueryClient, NodeQueryClient>();
        services.AddSingleton<Func<INodeQueryClient>>(provider => provider.GetRequiredService<INodeQueryClient>);
        services.AddSingleton<ISuspectCluster, SuspectCluster>();
        services.AddSingleton<DashboardActions>();
    }
}
