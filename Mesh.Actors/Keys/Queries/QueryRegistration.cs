using Mesh.Configuration;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Keys;

/// <summary>Registers the components that send and run queries.</summary>
internal static class QueryRegistration
{
    public static void AddQueries(this IServiceCollection services)
    {
        services.AddSingleton<ServiceQueriesFactory>();
        services.AddSingleton(provider => new QueryDispatcher(
            provider.GetRequiredService<MeshClient>(),
            provider.GetRequiredService<NodeContext>().RequestClock,
            provider.GetRequiredService<RequestLimits>().MaxPayloadBytes));
    }
}
