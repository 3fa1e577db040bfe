using System.Collections.Immutable;
using Mesh.Administration;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Keys;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>Checks and registers the schedules of a node. A node without schedules offers no service for them.</summary>
internal static class ScheduleHosting
{
    /// <summary>Adds the definitions, and protects their service from the application's service defaults.</summary>
    /// <exception cref="MeshConfigurationException">A schedule is invalid.</exception>
    public static MeshOptions WithSchedules(this MeshOptions options, MeshBuilder builder)
    {
        if (builder.Schedules.Count == 0)
        {
            return options;
        }

        var (contextTypes, now) = (builder.Calls.CreateContextTypes(options.Json), TimeProvider.System.GetUtcNow());
        var results = builder.Schedules.ToDictionary(schedule => schedule.Name, schedule => schedule.Read(options.Json, contextTypes, now));
        if (results.Values.Select(result => result.Error).OfType<string>().ToImmutableArray() is { IsEmpty: false } errors)
        {
            throw new MeshConfigurationException(errors);
        }

        return options with
        {
            Schedules = results.ToImmutableSortedDictionary(result => result.Key, result => result.Value.Definition!, StringComparer.Ordinal),
            Services = [.. options.Services.Select(service => service.Name == ScheduledRuns.Service ? Protect(service) : service)],
        };
    }

    /// <summary>Returns an error for each schedule whose target this node offers without mailboxes.</summary>
    public static IEnumerable<string> ValidateSchedules(this MeshOptions options) =>
        from schedule in options.Schedules
        let target = options.DefinitionOf(schedule.Value.Service)
        where target is { Type: not null, ReceivesMessages: false } && options.State.Provider is not null
        select $"The schedule '{schedule.Key}' is invalid. '{target.Name}' cannot receive messages, because it does not use the store. Set "
            + $"mesh.services.{target.Name}.state = auto.";

    public static void AddSchedules(this IServiceCollection services, MeshOptions options, bool runByThemselves)
    {
        services.AddSingleton(provider =>
        {
            var runtime = provider.GetRequiredService<MeshRuntime>();
            var sharing = provider.GetRequiredService<StoreConnection>().Sharing;
            return new NodeSchedules(options.Schedules, runByThemselves, runtime.Node, runtime.Pauses, sharing, () => runtime.State.View);
        });
        services.AddSingleton<RunKeys>();
        services.AddSingleton<RunProbe>();
        services.AddSingleton<ScheduleWarnings>();
        services.AddSingleton<ScheduleReports>();
        services.AddSingleton<ScheduleClient>();
        services.AddSingleton<ScheduleDeclarer>();
        services.AddSingleton<ScheduleRunReader>();
        services.AddSingleton<ScheduleControl>();
    }

    /// <summary>A schedule must never expire or give up, and each trigger must see the committed run of the previous trigger.</summary>
    private static ServiceDefinition Protect(ServiceDefinition service) => service with
    {
        KeepsStateInMemory = false,
        Affinity = Affinity.Strict,
        Policy = ServiceDefinitionReader.OwnerPolicy,
        KeyLimit = null,
        ExpireAfter = TimeSpan.Zero,
        ReminderAttempts = null,
        MaxRetryDelay = ScheduleRules.RecheckInterval,
        SharedCommits = SharedCommits.Off,
    };
}
