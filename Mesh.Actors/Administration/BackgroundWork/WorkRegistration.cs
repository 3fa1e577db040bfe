using Mesh.Background;
using Mesh.Keys;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary>Registers what lets operators and applications see and change background work.</summary>
internal static class WorkRegistration
{
    public static void AddWorkAdministration(this IServiceCollection services, IReadOnlyList<ServiceClass> classes)
    {
        // These are resolved on use, because each can depend on the components below. A filter can take IMeshBackground, for example.
        services.AddSingleton<Func<IInstanceWork?>>(provider => provider.GetService<IInstanceWork>);
        services.AddSingleton<Func<string, ServiceContract?>>(provider => name => provider.GetRequiredService<TypedServiceSet>().Find(name)?.Contract);

        services.AddSingleton<NodeStart>();
        services.AddSingleton<WorkStore>();
        services.AddSingleton<MessageWork>();
        services.AddSingleton(provider => new ReminderWork(
            provider.GetRequiredService<WorkStore>(), provider.GetRequiredService<MeshClient>));
        services.AddSingleton<RunningWorkReader>();
        services.AddSingleton<JobRowChanger>();
        services.AddSingleton<JobReader>();
        services.AddSingleton<JobCanceler>();
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<JobLookup>(provider, classes));
        services.AddSingleton<ScheduleRunReader>();
        services.AddSingleton<ScheduleControl>();
        services.AddSingleton<PauseControl>();
        services.AddSingleton<OperatorQueries>();
        services.AddSingleton<BackgroundReader>();
        services.AddSingleton<BackgroundChanger>();
        services.AddSingleton<WorkCountCache>();
        services.AddSingleton<WorkExplainer>();
        services.AddSingleton<MeshBackground>();
        services.AddTransient<IMeshBackground>(provider =>
        {
            provider.GetRequiredService<OpenTransactions>().OnResolved(provider);
            return provider.GetRequiredService<MeshBackground>();
        });
    }
}
