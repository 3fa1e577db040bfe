using Mesh.Keys;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Background;

/// <summary>Registers the components that deliver messages and reminders.</summary>
internal static class MessageRegistration
{
    public static void AddMessages(this IServiceCollection services)
    {
        services.AddSingleton<MessageCall>();
        services.AddSingleton<RunningJobs>();
        services.AddSingleton<JobDelivery>();
        services.AddSingleton<BatchCheck>();
        services.AddSingleton<MailboxFactory>();
        services.AddSingleton<MailboxNotifier>();
        services.AddSingleton(provider =>
        {
            var subscribers = provider.GetRequiredService<SubscriberDirectory>();
            return new MailboxLimits(provider.GetRequiredService<NodeContext>().RequestClock)
            {
                IsUnlimited = service => subscribers.Waiting.Any(entry => entry.Service == service),
            };
        });
    }
}
