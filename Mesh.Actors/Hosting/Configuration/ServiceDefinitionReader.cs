using System.Collections.Immutable;
using System.Text.Json;
using Mesh.Configuration;
using Mesh.Identity;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Routing;
using Mesh.Services;
using Mesh.Storage;

namespace Mesh.Hosting;

/// <summary>Reads <c>mesh.services</c>, with defaults from <c>mesh.service-defaults</c>.</summary>
internal static class ServiceDefinitionReader
{
    private const string Services = "mesh.services";
    private const string Defaults = "mesh.service-defaults";
    private const string WantedName = "1 to 63 lowercase letters, digits and hyphens, starting with a letter";
    internal const string OwnerPolicy = "consistent-hash";
    private const int MaxQueue = 1_048_576;
    private const int MaxKeys = 100_000_000;

    /// <summary>The store cannot count more failures of a message.</summary>
    private const int MaxAttempts = MessageTries.PerEnd - 1;

    /// <summary>Reads all services that have a section, sorted by name.</summary>
    internal static ImmutableArray<ServiceDefinition> Read(SettingsReader settings, RequestLimits requests)
    {
        return
        [
            .. Names(settings).Select(name => Definition(settings, requests, $"{Services}.{name}", name, TypeOf(settings, name))),
        ];
    }

    /// <summary>Reads the settings of services that have no section; the name is empty.</summary>
    internal static ServiceDefinition ReadDefaults(SettingsReader settings, RequestLimits requests) =>
        Definition(settings, requests, Defaults, string.Empty, null);

    /// <summary>Rejects a service added in code whose name or class is invalid.</summary>
    internal static void Check(string name, Type type)
    {
        if (!NameRules.IsService(name))
        {
            throw new ArgumentException($"The service name is {Setting.Show(name)}; it must be {WantedName}.", nameof(name));
        }

        if (ServiceTypes.FaultOf(type) is { } fault)
        {
            throw new ArgumentException(
                $"The class of service {name} is {type}, {fault}; it must be an IServiceHandler or a KeyedActor.",
                nameof(type));
        }
    }

    /// <summary>Checks the rules between a service's class and its settings, once both are known.</summary>
    /// <param name="service">The service.</param>
    /// <param name="json">How its state is stored; null as long as only the configuration is known.</param>
    internal static IEnumerable<string> FaultsOf(ServiceDefinition service, JsonSerializerOptions? json)
    {
        var section = $"{Services}.{service.Name}";
        if (service is { Affinity: Affinity.Strict, IsKeyed: false, Type: not null })
        {
            yield return $"{section}.affinity is strict; it must be preferred or auto, because "
                + $"{ServiceClass.GetUserClass(service.Type)} is a stateless handler: one instance serves all keys. "
                + "Strict affinity needs a KeyedActor or a service with state.";
        }

        if (json is not null && service.Type is { } actor)
        {
            foreach (var fault in ActorStates.Validate(actor, json))
            {
                yield return fault;
            }
        }

        if (service is { Affinity: Affinity.Preferred, IsKeyed: true }
            && (ServiceClass.GetUserClass(service.Type!) != service.Type || ActorStates.FindStateType(service.Type) is not null))
        {
            yield return $"{section}.affinity is preferred; it must be strict or auto, because "
                + $"{ServiceClass.GetUserClass(service.Type!)} has state. "
                + "With preferred affinity, two nodes could each keep a separate copy of a key's state.";
        }

        if (service is { IsStrict: true, Policy: not OwnerPolicy })
        {
            yield return $"{section}.policy is {service.Policy}; it must be {OwnerPolicy}, because the service has strict affinity and "
                + $"each key has one owner. To use this policy, set {section}.affinity to preferred.";
        }
    }

    private static ServiceDefinition Definition(SettingsReader settings, RequestLimits requests, string section, string name, Type? type) => new()
    {
        Name = name,
        Type = type,
        Policy = settings.Choice($"{section}.policy", RoutePolicies.ForKeys, $"{Defaults}.policy"),
        KeylessPolicy = settings.Choice($"{section}.keyless-policy", RoutePolicies.Keyless, $"{Defaults}.keyless-policy"),
        LoadFactor = settings.FractionOr("auto", $"{section}.load-factor", 1.01, 10, $"{Defaults}.load-factor"),
        SlowStart = settings.Duration(
            $"{section}.slow-start", TimeSpan.Zero, TimeSpan.FromMinutes(10), $"{Defaults}.slow-start"),
        Affinity = AffinityOf(settings.Choice($"{section}.affinity", ["auto", "preferred", "strict"], $"{Defaults}.affinity")),
        Idempotent = settings.Flag($"{section}.idempotent", $"{Defaults}.idempotent"),
        MaxQueueWait = settings.DurationOr(
            "off", $"{section}.max-queue-wait", TimeSpan.FromMilliseconds(10), TimeSpan.FromHours(1), $"{Defaults}.max-queue-wait"),
        Hedge = settings.Flag($"{section}.hedge", $"{Defaults}.hedge"),
        Concurrency = settings.Number($"{section}.concurrency", 1, 65_536, $"{Defaults}.concurrency"),
        QueueLimit = settings.NumberOr("auto", $"{section}.queue-limit", 0, MaxQueue, $"{Defaults}.queue-limit") is var configured
            && configured is not null ? configured.Value : QueueLimits.ForSmallRequests,
        LargeRequestLimit = configured is null ? QueueLimits.ForLargeRequests : null,
        MailboxLimit = settings.Number($"{section}.mailbox-limit", 1, MaxQueue, $"{Defaults}.mailbox-limit"),
        KeyLimit = settings.NumberOr("auto", $"{section}.key-limit", 1, MaxKeys, $"{Defaults}.key-limit"),
        PassivateAfter = settings.Duration(
            $"{section}.passivate-after",
            TimeSpan.FromMilliseconds(10),
            TimeSpan.FromDays(1),
            $"{Defaults}.passivate-after"),
        KeepsStateInMemory = settings.Choice($"{section}.state", ["auto", "memory"], $"{Defaults}.state") == "memory",
        ForgetAfter = settings.Duration(
            $"{section}.forget-after", TimeSpan.Zero, TimeSpan.FromDays(365), $"{Defaults}.forget-after"),
        ExpireAfter = settings.Duration($"{section}.expire-after", TimeSpan.Zero, TimeSpan.FromDays(3_650), $"{Defaults}.expire-after"),
        BackgroundTimeout = settings.DurationOr(
            "auto", $"{section}.background-timeout", TimeSpan.FromSeconds(1), TimeSpan.FromDays(1), $"{Defaults}.background-timeout")
            ?? GetAutomaticBackgroundTimeout(requests),
        AbandonAfter = settings.DurationOr(
            "auto", $"{section}.abandon-after", TimeSpan.FromSeconds(1), TimeSpan.FromDays(1), $"{Defaults}.abandon-after", allowsOff: true),
        BackgroundLimit = settings.NumberOr("auto", $"{section}.background-limit", 1, MaxQueue, $"{Defaults}.background-limit"),
        RecordsJobs = settings.Flag($"{section}.job-records", $"{Defaults}.job-records"),
        InterruptsMovedJobs = settings.Choice($"{section}.moved-jobs", ["finish", "interrupt"], $"{Defaults}.moved-jobs") == "interrupt",
        MessageOrder = settings.Choice($"{section}.message-order", ["relaxed", "strict"], $"{Defaults}.message-order") == "strict"
            ? MessageOrder.Strict
            : MessageOrder.Relaxed,
        MessageAttempts = settings.NumberOr("unlimited", $"{section}.message-attempts", 1, MaxAttempts, $"{Defaults}.message-attempts"),
        ReminderAttempts = settings.NumberOr("unlimited", $"{section}.reminder-attempts", 1, MaxAttempts, $"{Defaults}.reminder-attempts"),
        MaxRetryDelay = settings.Duration(
            $"{section}.max-retry-delay", TimeSpan.FromSeconds(1), TimeSpan.FromDays(1), $"{Defaults}.max-retry-delay"),
        StaleReads = settings.Choice($"{section}.stale-reads", ["never", "during-outage", "always"], $"{Defaults}.stale-reads") switch
        {
            "during-outage" => StaleReads.DuringOutage,
            "always" => StaleReads.Always,
            _ => StaleReads.Never,
        },
        MaxStaleness = settings.Duration(
            $"{section}.max-staleness", TimeSpan.FromMilliseconds(1), TimeSpan.FromDays(1), $"{Defaults}.max-staleness"),
        RowReads = settings.Choice($"{section}.row-reads", ["off", "auto", "on"], $"{Defaults}.row-reads") switch
        {
            "auto" => RowReads.Auto,
            "on" => RowReads.On,
            _ => RowReads.Off,
        },
        SharedCommits = settings.Choice($"{section}.shared-commits", ["auto", "on", "off"], $"{Defaults}.shared-commits") switch
        {
            "on" => SharedCommits.On,
            "off" => SharedCommits.Off,
            _ => SharedCommits.Auto,
        },
        OnRollback = settings.Choice($"{section}.on-rollback", ["restore-state", "keep-state"], $"{Defaults}.on-rollback") == "keep-state"
            ? OnRollback.KeepState
            : OnRollback.RestoreState,
        DeactivateTimeout = settings.Duration(
            $"{section}.deactivate-timeout",
            TimeSpan.FromMilliseconds(10),
            TimeSpan.FromMinutes(1),
            $"{Defaults}.deactivate-timeout"),
    };

    /// <summary>The same time that a call to a service with stored state has by default.</summary>
    private static TimeSpan GetAutomaticBackgroundTimeout(RequestLimits requests) =>
        requests.DefaultDeadline > ServiceDefinition.DefaultBackgroundTimeout ? requests.DefaultDeadline : ServiceDefinition.DefaultBackgroundTimeout;

    private static Affinity AffinityOf(string word) => word switch
    {
        "auto" => Affinity.Auto,
        "preferred" => Affinity.Preferred,
        "strict" => Affinity.Strict,
        _ => throw new ArgumentOutOfRangeException(nameof(word), word, "The affinity must be auto, preferred or strict."),
    };

    private static IEnumerable<string> Names(SettingsReader settings)
    {
        var names = settings.Given.Keys
            .Where(path => path.StartsWith(Services + ".", StringComparison.Ordinal))
            .Select(path => SettingsTree.Parts(path).ElementAt(2))
            .Distinct();
        foreach (var name in names)
        {
            if (!NameRules.IsService(name))
            {
                settings.Fault($"{Services}.{Setting.Show(name)} is not a valid service name; it must be {WantedName}.");
                continue;
            }

            yield return name;
        }
    }

    private static Type? TypeOf(SettingsReader settings, string name)
    {
        var path = $"{Services}.{name}.type";
        if (!settings.Given.ContainsKey(path))
        {
            return null;
        }

        var text = settings.Text(path, ServiceTypes.Wanted);
        if (text.Length == 0)
        {
            settings.Fault(path, "\"\"", ServiceTypes.Wanted);
            return null;
        }

        var (type, fault) = ServiceTypes.Find(text);
        if (fault is not null)
        {
            settings.Fault(path, $"{Setting.Show(text)}, {fault}", ServiceTypes.Wanted);
        }

        return type;
    }
}
