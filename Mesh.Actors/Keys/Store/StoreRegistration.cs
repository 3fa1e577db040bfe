using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Keys;

/// <summary>Registers the components that watch a node's <see cref="StoreConnection"/>.</summary>
internal static class StoreRegistration
{
    public static void AddStore(this IServiceCollection services)
    {
        services.AddSingleton<StoreHealth>();
        services.AddSingleton<StorePeers>();
        services.AddSingleton<PauseWatcher>();
        services.AddSingleton<IStateAuthority>(provider => provider.GetRequiredService<KeySettings>().TrustsLease
            ? ActivatorUtilities.CreateInstance<LeaseAuthority>(provider)
            : ActivatorUtilities.CreateInstance<DatabaseAuthority>(provider));
    }
}
