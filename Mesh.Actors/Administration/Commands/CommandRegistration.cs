using Mesh.Inspection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Mesh.Administration;

/// <summary>Registers the built-in palettes, which are the groups of <c>pbm</c> commands.</summary>
internal static class CommandRegistration
{
    public static void AddPbmCommands(this IServiceCollection services)
    {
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

        services.TryAddSingleton(provider => new Uptime(provider.GetRequiredService<TimeProvider>(), Uptime.StartOfThisProcess));
        services.AddSingleton<PaletteRegistry>();
    }
}
