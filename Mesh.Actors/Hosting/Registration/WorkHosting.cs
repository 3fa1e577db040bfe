using Mesh.Administration;
using Mesh.Background;
using Mesh.Keys;
using Mesh.Telemetry;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>Registers what lets operators see and change background work.</summary>
internal static class WorkHosting
{
    public static void AddWorkAdministration(this IServiceCollection services)
    {
        services.AddSingleton<Func<IJobWork?>>(provider => provider.GetService<IJobWork>);
        services.AddSingleton(provider =>
            ActivatorUtilities.CreateInstance<NodeStart>(provider, provider.GetRequiredService<MeshRuntime>().Router.Start));
        services.AddSingleton<WorkStore>();
        services.AddSingleton<MessageWork>();
        services.AddSingleton(provider => new ReminderWork(
            provider.GetRequiredService<WorkStore>(), provider.GetRequiredService<JobCounts>(), provider.GetRequiredService<MeshClient>));
        services.AddSingleton(provider => new RunningWorkReader(
            provider.GetRequiredService<NodeContext>(),
            provider.GetRequiredService<MeshRuntime>().Services,
            provider.GetRequiredService<INodeQueryClient>,
            provider.GetService<IJobWork>));
        services.AddSingleton<JobRowChanger>();
        services.AddSingleton<DashboardActions>();
        services.AddSingleton<JobReader>();
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<JobCanceler>(
            provider, provider.GetRequiredService<MeshRuntime>().Services, new Func<INodeQueryClient>(provider.GetRequiredService<INodeQueryClient>)));

        // The contracts are resolved on use, because a filter can depend on IMeshBackground.
        services.AddSingleton<Func<string, ServiceContract?>>(provider => name => provider.GetRequiredService<TypedServiceSet>().Find(name)?.Contract);
        services.AddSingleton<BackgroundReader>();
        services.AddSingleton<BackgroundChanger>();
        services.AddSingleton<WorkExplainer>();
        services.AddSingleton<WorkMeter>();
    }
}
