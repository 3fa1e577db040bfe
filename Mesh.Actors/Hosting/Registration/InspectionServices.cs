using Mesh.Administration;
using Mesh.Configuration;
using Mesh.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;

namespace Mesh.Inspection;

/// <summary>Registers the services that a node needs to answer <c>pbm</c> commands.</summary>
internal static class InspectionServices
{
    /// <summary>
    /// Adds the built-in palettes (groups of <c>pbm</c> commands), their registry and the connection handler. The caller must bind the
    /// handler to an endpoint, and must register <see cref="MeshOptions"/>, <see cref="Akka.Actor.ActorSystem"/> and
    /// <see cref="IMeshState"/>. The actor system and the state are resolved only when a client sends a command.
    /// </summary>
    public static IServiceCollection AddMeshInspection(this IServiceCollection services)
    {
        services.TryAddSingleton(TimeProvider.System);
        services.AddMeshOptionSections();
        services.TryAddSingleton<IRoutingRulesReader>(provider => new RoutingRulesReader(provider.GetRequiredService<Deployment>()));
        services.AddPbmCommands();
        services.AddLogMemory();
        services.TryAddSingleton(provider => new TokenStore(provider.GetRequiredService<MeshOptions>().Tokens));
        services.TryAddSingleton(provider => new Audit(
            provider.GetRequiredService<MeshOptions>().Node.Name,
            provider.GetRequiredService<MeshOptions>().Audit.File,
            provider.GetRequiredService<ILoggerFactory>(),
            provider.GetRequiredService<TimeProvider>()));
        services.AddSingleton<PbmConnectionHandler>();
        return services;
    }

    /// <summary>Registers the sections of <see cref="MeshOptions"/> that commands and connections depend on.</summary>
    private static void AddMeshOptionSections(this IServiceCollection services)
    {
        services.TryAddSingleton(provider => provider.GetRequiredService<MeshOptions>().Node);
        services.TryAddSingleton(provider => provider.GetRequiredService<MeshOptions>().Links);
        services.TryAddSingleton(provider => provider.GetRequiredService<MeshOptions>().Log);
        services.TryAddSingleton(provider => provider.GetRequiredService<MeshOptions>().Pbm);
        services.TryAddSingleton(provider => provider.GetRequiredService<MeshOptions>().Tls);
    }
}
