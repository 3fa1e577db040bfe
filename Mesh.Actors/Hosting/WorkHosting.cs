using Mesh.Administration;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>Registers what lets operators see and change background work.</summary>
internal static class WorkHosting
{
    public static void AddWorkAdministration(this IServiceCollection services)
    {
        services.AddSingleton<Func<IJobWork?>>(provider => provider.GetService<IJobWork>);
        services.AddSingleton<WorkStore>();
        services.AddSingleton<MessageWork>();
        services.AddSingleton(provider => new ReminderWork(provider.GetRequiredService<WorkStore>(), provider.GetRequiredService<MeshClient>));
        services.AddSingleton(provider => new RunningWorkReader(
            provider.GetRequiredService<NodeContext>(),
            provider.GetRequiredService<MeshRuntime>().Services,
            provider.GetRequiredService<INodeQueryClient>,
            provider.GetService<IJobWork>));
        services.AddSingleton<BackgroundReader>();
        services.AddSingleton<BackgroundChanger>();
        services.AddSingleton<WorkExplainer>();
        services.AddSingleton<WorkMeter>();
    }
}
