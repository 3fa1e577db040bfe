using Mesh.Administration;
using Mesh.Configuration;
using Mesh.Hosting;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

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
        services.AddSingleton(ActorPalette.Create());
        services.AddSingleton(BackgroundPalette.Create());
        services.AddSingleton(ClusterPalette.Create());
        services.AddSingleton(LogPalette.Create());
        services.AddSingleton(MeshPalette.Create());
        services.AddSingleton(StatePalette.Create());
        services.AddSingleton(UptimePalette.Create());
        if (ShardingPalette.IsAvailable)
        {
            services.AddSingleton(ShardingPalette.Create());
        }

        services.TryAddSingleton(provider =>
            new Uptime(provider.GetRequiredService<TimeProvider>(), Uptime.StartOfThisProcess));
        services.AddLogMemory();
        services.TryAddSingleton(provider => new TokenStore(provider.GetRequiredService<MeshOptions>().Tokens));
        services.TryAddSingleton(provider => new Audit(
            provider.GetRequiredService<MeshOptions>().Node.Name,
            provider.GetRequiredService<MeshOptions>().Audit.File,
            provider.GetRequiredService<ILoggerFactory>(),
            provider.GetRequiredService<TimeProvider>()));
        services.AddSingleton<PaletteRegistry>();
        services.AddSingleton<PbmConnectionHandler>();
        return services;
    }

    /// <summary>Registers the sections of <see cref="MeshOptions"/> that commands and connections depend on.</summary>
    private static void AddMeshOptionSections(this IServiceCollection services)
    {
        services.TryAddSingleton(provider => provider.GetRequiredService<MeshOptions>().Node);
        services.TryAddSingleton(provider => provider.GetRequiredService<MeshOptions>().Links);
        services.TryAddSingleton(provider => provider.GetRequiredService<MeshOptions>().Pbm);
        services.TryAddSingleton(provider => provider.GetRequiredService<MeshOptions>().Tls);
    }

    /// <summary>
    /// Keeps the host's log in memory, as filtered by the host. Of ASP.NET Core's own categories it takes warnings and above, and
    /// nothing from the one that would create a scope and an activity for each request if anything listened to it. Operators can change the
    /// host's filters for a time.
    /// </summary>
    private static void AddLogMemory(this IServiceCollection services)
    {
        services.TryAddSingleton(provider => new LogBuffer(
            provider.GetRequiredService<MeshOptions>().Log.Kept, provider.GetRequiredService<TimeProvider>()));
        services.AddSingleton<ILoggerProvider>(provider => provider.GetRequiredService<LogBuffer>());
        services.AddLogging(logging => logging
            .AddFilter<LogBuffer>("Microsoft", LogLevel.Warning)
            .AddFilter<LogBuffer>("Microsoft.AspNetCore.Hosting.Diagnostics", LogLevel.None));
        services.TryAddSingleton<LogLevels>();
        services.AddSingleton<IPostConfigureOptions<LoggerFilterOptions>>(provider => provider.GetRequiredService<LogLevels>());
        services.AddSingleton<IOptionsChangeTokenSource<LoggerFilterOptions>>(provider => provider.GetRequiredService<LogLevels>());
        services.TryAddSingleton<TimedLogLevels>();
    }
}
