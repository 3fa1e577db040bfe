using Mesh.Configuration;
using Mesh.FailureDetection;
using Mesh.Keys;
using Mesh.Primitives;

namespace Mesh.Hosting;

/// <summary>Finds settings of services that are accepted, but have no effect on the kind of service for which they are given.</summary>
internal static class IneffectiveSettings
{
    private const string Defaults = "mesh.service-defaults";
    private const string OnlyKeyed = "it applies only to services that have state or an actor for each key. Remove the setting.";
    private const string OnlyStored =
        "it applies only to services whose state is in a store. Configure a store, or remove the setting.";

    private const string OnlyBackground =
        "it applies only to services that receive messages, events or reminders. Remove the setting.";

    private static readonly Rule[] Rules =
    [
        // A program that runs with and without a store gives both forget-after and expire-after.
        new("forget-after",
            (service, isGiven) => service.ForgetAfter > TimeSpan.Zero && (service.IsDurable ? !isGiven("expire-after") : !HasState(service)),
            "it applies only to an IState<T> that is kept in memory. To delete stored keys that have not changed for some time, "
            + "set expire-after. To keep them, set expire-after = 0s."),
        new("expire-after", (service, isGiven) => service.ExpireAfter > TimeSpan.Zero && !service.IsDurable && !isGiven("forget-after"),
            "it applies only to stored state, and this node stores none for the service. For state in memory, set forget-after."),
        new("message-order", (service, _) => service.MessageOrder == MessageOrder.Strict && !service.ReceivesMessages, OnlyStored),
        new("max-staleness", (service, _) => service.StaleReads == StaleReads.Never,
            "it applies only together with stale-reads. Set stale-reads to during-outage or always, or remove the setting."),
        new("shared-commits",
            (service, _) => service.SharedCommits != SharedCommits.Auto
                && !(service.IsDurable && service.Type!.IsAssignableTo(typeof(ITypedHost))),
            "it applies only to typed services whose state is in a store. Configure a store, or remove the setting."),
        new("background-limit", (service, _) => service.BackgroundLimit is not null && !service.ReceivesMessages, OnlyStored),
        new("background-timeout", (service, _) => !HasBackgroundWork(service),
            "it applies only to services that receive messages, events or reminders. For calls, set a deadline."),
        new("abandon-after",
            (service, _) => service.AbandonAfter is not null
                && !(service.ReceivesMessages && service.Type!.IsAssignableTo(typeof(ITypedHost))),
            "it applies only to typed services whose state or messages are in a store. Configure a store, or remove the setting."),
        new("job-records", (service, _) => !HasBackgroundWork(service), OnlyBackground),
        new("moved-jobs", (service, _) => !service.IsDurable, OnlyStored),
        new("message-attempts", (service, _) => !HasBackgroundWork(service), OnlyBackground),
        new("max-retry-delay", (service, _) => !HasBackgroundWork(service), OnlyBackground),
        new("reminder-attempts", (service, _) => service.ReminderAttempts is not null && !service.IsDurable, OnlyStored),
        new("mailbox-limit", (service, _) => !service.IsKeyed, OnlyKeyed),
        new("key-limit", (service, _) => service.KeyLimit is not null && !service.IsKeyed, OnlyKeyed),
        new("passivate-after", (service, _) => !service.IsKeyed, OnlyKeyed),
        new("deactivate-timeout", (service, _) => !service.IsKeyed, OnlyKeyed),
        new("concurrency", (service, _) => service.IsKeyed,
            "this service runs one request at a time for each key. To limit the requests over all keys, set queue-limit."),
        new(
            "hedge",
            (service, _) => service.Hedge && service.IsKeyed,
            "requests to a service with state or actors are never hedged. Remove the setting."),
    ];

    /// <summary>Returns each such setting, with the reason and the remedy.</summary>
    /// <param name="services">The services of a node. Those that it only routes to are ignored.</param>
    /// <param name="settings">The configuration, including the settings from code.</param>
    public static IEnumerable<(string Setting, string Why)> Find(IEnumerable<ServiceDefinition> services, SettingsReader settings)
    {
        ServiceDefinition[] offered = [.. services.Where(service => service.Type is not null)];
        var hasClusterDatabase = settings.Text(ClusterOptionsReader.Postgres).Length > 0;
        if (!hasClusterDatabase && IsGiven(StandAsideOptions.Key))
        {
            yield return (StandAsideOptions.Key, "it applies only in replica mode. Remove the setting.");
        }

        var staleReads = new Rule(
            "stale-reads",
            (service, _) => service.StaleReads != StaleReads.Never && !(hasClusterDatabase && service.IsDurable),
            $"it applies only to stored state with {ClusterOptionsReader.Postgres}. Without that setting, reads come from memory anyway.");
        var rowReads = new Rule(
            "row-reads",
            (service, _) => service.RowReads != RowReads.Off
                && !(hasClusterDatabase && service.IsDurable && service.Type!.IsAssignableTo(typeof(ITypedHost))),
            $"it applies only to typed services with stored state and {ClusterOptionsReader.Postgres}. Remove the setting.");
        foreach (var rule in Rules.Append(staleReads).Append(rowReads))
        {
            foreach (var service in offered.Where(service => IsGiven(GetPath(service, rule.Key)) && HasNoEffect(rule, service)))
            {
                yield return (GetPath(service, rule.Key), rule.Why);
            }

            // A default is usually meant for some of the services only.
            if (IsGiven($"{Defaults}.{rule.Key}") && offered.Length > 0 && offered.All(service => HasNoEffect(rule, service)))
            {
                yield return ($"{Defaults}.{rule.Key}", rule.Why);
            }
        }

        // The configuration includes reference.conf. A setting differs from its default at least by its origin.
        bool IsGiven(string path) => settings.Given.TryGetValue(path, out var setting) && setting != settings.Defaults.GetValueOrDefault(path);

        bool HasNoEffect(Rule rule, ServiceDefinition service) =>
            rule.HasNoEffect(service, key => IsGiven(GetPath(service, key)) || IsGiven($"{Defaults}.{key}"));
    }

    private static string GetPath(ServiceDefinition service, string key) => $"mesh.services.{service.Name}.{key}";

    private static bool HasBackgroundWork(ServiceDefinition service) => HasState(service) || service.ReceivesMessages;

    private static bool HasState(ServiceDefinition service) => DurableServices.FindStateType(service) is not null;

    /// <param name="Key">The last part of the setting's path.</param>
    /// <param name="HasNoEffect">Takes a service, and a function that says whether another setting is given for it.</param>
    /// <param name="Why">The reason and the remedy.</param>
    private sealed record Rule(string Key, Func<ServiceDefinition, Func<string, bool>, bool> HasNoEffect, string Why);
}
