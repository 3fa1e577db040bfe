using Mesh.Keys;
using Mesh.Membership;
using Mesh.Services;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Background;

/// <summary>Registers the workers that run the jobs of stateless services.</summary>
internal static class WorkerRegistration
{
    public static void AddJobWorkers(this IServiceCollection services)
    {
        services.AddSingleton<JobSupport>();
        services.AddSingleton<NodeWorkers>();
        services.AddSingleton<IBackgroundWork>(provider => provider.GetRequiredService<NodeWorkers>());
        services.AddSingleton<Func<MailNotices>>(provider => provider.GetRequiredService<MailNotices>);
        services.AddSingleton<JobNotices>();
        services.AddSingleton(CreateNotices);
    }

    /// <summary>A commit notifies the receiving key of a message, and the workers of a job.</summary>
    private static MailNotices CreateNotices(IServiceProvider provider)
    {
        var (node, delays) = (provider.GetRequiredService<NodeContext>(), provider.GetRequiredService<DelayCounts>());
        var jobs = provider.GetRequiredService<JobNotices>();
        return new(provider.GetRequiredService<MailboxNotifier>().Create(KeyCalls.Mail))
        {
            Pacing = new(provider.GetRequiredService<Func<MeshView>>()),
            NotifyWorkers = jobs.NotifyWorkersAsync,
            Admit = jobs.AdmitAsync,
            Clock = node.RequestClock,
            OnScheduled = service => delays.Add(service, DelayOutcome.Scheduled),
            Log = node.ThrottledLog,
            Tracker = node.Tracker,
        };
    }
}
