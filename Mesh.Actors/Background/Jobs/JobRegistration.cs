using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Mesh.Background;

/// <summary>Registers the components that lease and count jobs.</summary>
internal static class JobRegistration
{
    public static void AddJobs(this IServiceCollection services)
    {
        services.TryAddSingleton<JobLeases>(); // the nodes of a test cluster share theirs
        services.AddSingleton<LeaseClock>();
        services.AddSingleton<JobDeclines>();
        services.AddSingleton(provider => new JobCounts(provider.GetRequiredService<NodeContext>().RequestClock));
    }
}
