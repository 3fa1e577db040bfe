using System.Collections.Immutable;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.Contracts;

namespace Mesh.Hosting;

/// <summary>Adds the schedules of the builder to the options of a node. A node without schedules offers no service for them.</summary>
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

        var (contextTypes, now) = (builder.Calls.Contexts.CreateTypes(options.Json), TimeProvider.System.GetUtcNow());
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
