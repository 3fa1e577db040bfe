using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Keys;

/// <summary>Registers the components with which keys load and commit their state.</summary>
internal static class CommitRegistration
{
    public static void AddCommits(this IServiceCollection services)
    {
        services.AddSingleton<ActiveIndexes>();
        services.AddSingleton<EntryKeyCheck>();
        services.AddSingleton<FailingReminders>();
        services.AddSingleton<StateWarnings>();
        services.AddSingleton<ServiceVersions>();
        services.AddSingleton<MessageReceivers>();
        services.AddSingleton<KeyRowParser>();
        services.AddSingleton<WorkingCopySupport>();
        services.AddSingleton<StoredKeySupport>();
        services.AddSingleton<KeyContextSupport>();
        services.AddSingleton<DurableKeyContextFactory>();
    }
}
