using Mesh.Keys;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Background;

/// <summary>Registers the components that find the work that crashes its process.</summary>
internal static class CrashRegistration
{
    /// <param name="services">The container.</param>
    /// <param name="getDefaultWait">Returns how long suspects wait unless <c>mesh.state.suspect-wait</c> is set.</param>
    public static void AddCrashDetection(this IServiceCollection services, Func<IServiceProvider, TimeSpan> getDefaultWait)
    {
        services.AddSingleton(provider =>
        {
            var wait = provider.GetRequiredService<KeySettings>().SuspectWait ?? getDefaultWait(provider);
            var cluster = wait > TimeSpan.Zero ? provider.GetRequiredService<ISuspectCluster>() : null;
            return new SuspectPace(provider.GetRequiredService<NodeContext>(), new(wait), cluster);
        });
        services.AddSingleton(provider =>
        {
            var node = provider.GetRequiredService<NodeContext>();
            return new Suspects(node.RequestClock, node.Log, provider.GetRequiredService<SuspectPace>());
        });
        services.AddSingleton(provider => new ParkGrace(provider.GetRequiredService<NodeContext>().RequestClock));
    }
}
