using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Background;

/// <summary>Registers the components that schedule and cancel delayed messages.</summary>
internal static class DelayRegistration
{
    public static void AddDelays(this IServiceCollection services)
    {
        services.AddSingleton<DelayCounts>();
        services.AddSingleton<DelayAuthorization>();
        services.AddSingleton<DelayedMessages>();
    }
}
