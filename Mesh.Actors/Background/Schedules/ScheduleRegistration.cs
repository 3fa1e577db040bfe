using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Background;

/// <summary>Checks and registers the schedules of a node.</summary>
internal static class ScheduleRegistration
{
    /// <summary>Returns an error for each schedule whose target has no mailboxes, although its node has a store.</summary>
    public static IEnumerable<string> Validate(
        IReadOnlyDictionary<string, ScheduleDefinition> schedules, Func<string, ServiceDefinition> getDefinition, bool hasStore) =>
        from schedule in schedules
        let target = getDefinition(schedule.Value.Service)
        where target is { Type: not null, ReceivesMessages: false } && hasStore
        select $"The schedule '{schedule.Key}' is invalid. '{target.Name}' cannot receive messages, because it does not use the store. Set "
            + $"mesh.services.{target.Name}.state = auto.";

    public static void AddSchedules(this IServiceCollection services, IReadOnlyDictionary<string, ScheduleDefinition> schedules, bool runByThemselves)
    {
        services.AddSingleton(provider =>
        {
            var connection = provider.GetRequiredService<StoreConnection>();
            var (node, getView) = (provider.GetRequiredService<NodeContext>(), provider.GetRequiredService<Func<MeshView>>());
            return new NodeSchedules(schedules, runByThemselves, node, connection.Pauses, connection.Sharing, getView);
        });
        services.AddSingleton<RunKeys>();
        services.AddSingleton<RunProbe>();
        services.AddSingleton<ScheduleWarnings>();
        services.AddSingleton<ScheduleReports>();
        services.AddSingleton<ScheduleClient>();
        services.AddSingleton<ScheduleDeclarer>();
    }
}
