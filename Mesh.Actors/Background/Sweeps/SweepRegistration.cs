using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Services;
using Mesh.Telemetry;
using Mesh.Transport;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Background;

/// <summary>Registers the periodic searches of the store.</summary>
internal static class SweepRegistration
{
    /// <param name="services">The container.</param>
    /// <param name="definitions">The services of the node.</param>
    public static void AddSweeps(this IServiceCollection services, IEnumerable<ServiceDefinition> definitions)
    {
        var receivers = definitions.Where(service => service.ReceivesMessages).Select(service => service.Name).ToList();
        services.AddSingleton<SweepTakeovers>();
        services.AddSingleton<AdmissionSweep>();
        services.AddSingleton(provider => CreateMailSweep(provider, receivers));
        services.AddSingleton<AbandonedData>();
        services.AddSingleton(provider =>
        {
            Action reviewWarnings = provider.GetRequiredService<CallWarnings>().Review;
            reviewWarnings += provider.GetRequiredService<EntryKeyCheck>().Review;
            return ActivatorUtilities.CreateInstance<VersionWatch>(provider, reviewWarnings);
        });
    }

    private static MailSweep CreateMailSweep(IServiceProvider provider, IReadOnlyList<string> receivers)
    {
        var (node, hosts) = (provider.GetRequiredService<NodeContext>(), provider.GetRequiredService<ServiceHosts>());

        // In a test cluster, a pause would hide due work from a wait.
        var notify = provider.GetRequiredService<MailboxNotifier>().Create(KeyCalls.Mail, node.Tracker is null ? PauseAsync : null);
        var sweep = ActivatorUtilities.CreateInstance<MailSweep>(provider, receivers, notify);
        sweep.IsLost = provider.GetRequiredService<PeerLinks>().IsLost;
        foreach (var retention in node.Safeguards.IsOn(Safeguard.DeleteInBulk) ? provider.GetServices<IKeyRetention>() : [])
        {
            if (FindHost(retention.Service) is { } host)
            {
                sweep.Deleters[retention.Service] = ActivatorUtilities.CreateInstance<BulkDeleter>(provider, retention, host);
            }
        }

        return sweep;

        KeyedHost? FindHost(string service) => hosts.Keyed.FirstOrDefault(host => host.Definition.Name == service);

        Task PauseAsync(string service) =>
            Task.Delay(SweepRules.GetDelayedKeyPause(FindHost(service)?.Background.LongestWait ?? TimeSpan.Zero), node.RequestClock);
    }
}
