using System.Collections.Immutable;
using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Routing;
using Mesh.Services;
using static System.TimeSpan;

namespace Mesh.Hosting;

/// <summary>The settings of a service. Each entry has the key, the property in code, and the valid values.</summary>
/// <remarks>The defaults and their documentation are in <c>hocon/reference.conf</c>.</remarks>
internal static class ServiceSettingTable
{
    private const int MaxQueue = 1_048_576;
    private const int MaxAttempts = Keys.MethodOptions.MaxAttempts;
    private const string OnlyKeyed = "it applies only to services that have state or an actor for each key. Remove the setting.";
    private const string OnlyStored = "it applies only to services whose state is in a store. Configure a store, or remove the setting.";
    private const string OnlyBackground = "it applies only to services that receive messages, events or reminders. Remove the setting.";

    public static ImmutableArray<ServiceSetting> All { get; } =
    [
        new("policy", code => code.Policy, (service, read, path) => service with { Policy = read.Choice(path, RoutePolicies.ForKeys) }),
        new("keyless-policy", code => code.KeylessPolicy,
            (service, read, path) => service with { KeylessPolicy = read.Choice(path, RoutePolicies.Keyless) }),
        new("load-factor", code => code.LoadFactor,
            (service, read, path) => service with { LoadFactor = read.FractionOr("auto", path, 1.01, 10) }),
        new("slow-start", code => code.SlowStart,
            (service, read, path) => service with { SlowStart = read.Duration(path, Zero, FromMinutes(10)) }),
        new("affinity", code => code.Affinity, (service, read, path) => service with { Affinity = ReadChoice<Affinity>(read, path) }),
        new("idempotent", code => code.Idempotent, (service, read, path) => service with { Idempotent = read.Flag(path) }),
        new("max-queue-wait", code => OrOff(code.MaxQueueWait),
            (service, read, path) => service with { MaxQueueWait = read.DurationOr("off", path, FromMilliseconds(10), FromHours(1)) }),
        new("hedge", code => code.Hedge, (service, read, path) => service with { Hedge = read.Flag(path) },
            IgnoredIf(service => service.Hedge && service.IsKeyed,
                "requests to a service with state or actors are never hedged. Remove the setting.")),
        new("concurrency", code => code.Concurrency, (service, read, path) => service with { Concurrency = read.Number(path, 1, 65_536) },
            IgnoredIf(service => service.IsKeyed,
                "this service runs one request at a time for each key. To limit the requests over all keys, set queue-limit.")),
        new("queue-limit", code => code.QueueLimit, (service, read, path) => read.NumberOr("auto", path, 0, MaxQueue) is { } limit
            ? service with { QueueLimit = limit }
            : service with { QueueLimit = QueueLimits.ForSmallRequests, LargeRequestLimit = QueueLimits.ForLargeRequests }),
        new("mailbox-limit", code => code.MailboxLimit,
            (service, read, path) => service with { MailboxLimit = read.Number(path, 1, MaxQueue) },
            IgnoredIf(service => !service.IsKeyed, OnlyKeyed)),
        new("key-limit", code => code.KeyLimit,
            (service, read, path) => service with { KeyLimit = read.NumberOr("auto", path, 1, 100_000_000) },
            IgnoredIf(service => service.KeyLimit is not null && !service.IsKeyed, OnlyKeyed)),
        new("passivate-after", code => code.PassivateAfter,
            (service, read, path) => service with { PassivateAfter = read.Duration(path, FromMilliseconds(10), FromDays(1)) },
            IgnoredIf(service => !service.IsKeyed, OnlyKeyed)),
        new("state", code => code.State,
            (service, read, path) => service with { KeepsStateInMemory = read.Choice(path, ["auto", "memory"]) == "memory" }),

        // A program that runs with and without a store gives both forget-after and expire-after.
        new("forget-after", code => code.ForgetAfter,
            (service, read, path) => service with { ForgetAfter = read.Duration(path, Zero, FromDays(365)) },
            IgnoredIf((service, node) => service.ForgetAfter > Zero && (service.IsDurable ? !node.IsGiven("expire-after") : !HasState(service)),
                "it applies only to an IState<T> that is kept in memory. To delete stored keys that have not changed for some time, "
                + "set expire-after. To keep them, set expire-after = 0s.")),
        new("expire-after", code => code.ExpireAfter,
            (service, read, path) => service with { ExpireAfter = read.Duration(path, Zero, FromDays(3_650)) },
            IgnoredIf((service, node) => service.ExpireAfter > Zero && !service.IsDurable && !node.IsGiven("forget-after"),
                "it applies only to stored state, and this node stores none for the service. For state in memory, set forget-after.")),
        new("background-timeout", code => code.BackgroundTimeout, (service, read, path) =>
            service with { BackgroundTimeout = read.DurationOr("auto", path, FromSeconds(1), FromDays(1)) ?? service.BackgroundTimeout },
            IgnoredIf(service => !HasBackgroundWork(service),
                "it applies only to services that receive messages, events or reminders. For calls, set a deadline.")),
        new("abandon-after", code => OrOff(code.AbandonAfter), (service, read, path) =>
            service with { AbandonAfter = read.DurationOr("auto", path, FromSeconds(1), FromDays(1), allowsOff: true) },
            IgnoredIf(service => service.AbandonAfter is not null && !(service.ReceivesMessages && IsTyped(service)),
                "it applies only to typed services whose state or messages are in a store. Configure a store, or remove the setting.")),
        new("background-limit", code => code.BackgroundLimit,
            (service, read, path) => service with { BackgroundLimit = read.NumberOr("auto", path, 1, MaxQueue) },
            IgnoredIf(service => service.BackgroundLimit is not null && !service.ReceivesMessages, OnlyStored)),
        new("job-records", code => code.JobRecords, (service, read, path) => service with { RecordsJobs = read.Flag(path) },
            IgnoredIf(service => !HasBackgroundWork(service), OnlyBackground)),
        new("moved-jobs", _ => null,
            (service, read, path) => service with { InterruptsMovedJobs = read.Choice(path, ["finish", "interrupt"]) == "interrupt" },
            IgnoredIf(service => !service.IsDurable, OnlyStored)),
        new("message-order", code => code.MessageOrder,
            (service, read, path) => service with { MessageOrder = ReadChoice<MessageOrder>(read, path) },
            IgnoredIf(service => service.MessageOrder == MessageOrder.Strict && !service.ReceivesMessages, OnlyStored)),
        new("message-attempts", code => OrUnlimited(code.MessageAttempts),
            (service, read, path) => service with { MessageAttempts = read.NumberOr("unlimited", path, 1, MaxAttempts) },
            IgnoredIf(service => !HasBackgroundWork(service), OnlyBackground)),
        new("reminder-attempts", code => OrUnlimited(code.ReminderAttempts),
            (service, read, path) => service with { ReminderAttempts = read.NumberOr("unlimited", path, 1, MaxAttempts) },
            IgnoredIf(service => service.ReminderAttempts is not null && !service.IsDurable, OnlyStored)),
        new("max-retry-delay", code => code.MaxRetryDelay,
            (service, read, path) => service with { MaxRetryDelay = read.Duration(path, FromSeconds(1), FromDays(1)) },
            IgnoredIf(service => !HasBackgroundWork(service), OnlyBackground)),
        new("stale-reads", code => code.StaleReads,
            (service, read, path) => service with { StaleReads = ReadChoice<StaleReads>(read, path) },
            IgnoredIf((service, node) => service.StaleReads != StaleReads.Never && !(node.IsReplica && service.IsDurable),
                "it applies only to stored state with mesh.cluster.postgres. Without that setting, reads come from memory anyway.")),
        new("max-staleness", code => code.MaxStaleness,
            (service, read, path) => service with { MaxStaleness = read.Duration(path, FromMilliseconds(1), FromDays(1)) },
            IgnoredIf(service => service.StaleReads == StaleReads.Never,
                "it applies only together with stale-reads. Set stale-reads to during-outage or always, or remove the setting.")),
        new("row-reads", code => code.RowReads, (service, read, path) => service with { RowReads = ReadChoice<RowReads>(read, path) },
            IgnoredIf((service, node) => service.RowReads != RowReads.Off && !(node.IsReplica && service.IsDurable && IsTyped(service)),
                "it applies only to typed services with stored state and mesh.cluster.postgres. Remove the setting.")),
        new("shared-commits", code => code.SharedCommits,
            (service, read, path) => service with { SharedCommits = ReadChoice<SharedCommits>(read, path) },
            IgnoredIf(service => service.SharedCommits != SharedCommits.Auto && !(service.IsDurable && IsTyped(service)),
                "it applies only to typed services whose state is in a store. Configure a store, or remove the setting.")),
        new("on-rollback", code => code.OnRollback,
            (service, read, path) => service with { OnRollback = ReadChoice<OnRollback>(read, path) }),
        new("deactivate-timeout", code => code.DeactivateTimeout,
            (service, read, path) => service with { DeactivateTimeout = read.Duration(path, FromMilliseconds(10), FromMinutes(1)) },
            IgnoredIf(service => !service.IsKeyed, OnlyKeyed)),
    ];

    private static T ReadChoice<T>(SettingsReader read, string path)
        where T : struct, Enum
    {
        var values = Enum.GetValues<T>();
        ImmutableArray<string> words = [.. values.Select(value => ServiceSetting.GetWord(value))];
        return values[words.IndexOf(read.Choice(path, words))];
    }

    private static IgnoredSetting IgnoredIf(Func<ServiceDefinition, bool> isIgnored, string why) => new((service, _) => isIgnored(service), why);

    private static IgnoredSetting IgnoredIf(Func<ServiceDefinition, ServiceSurroundings, bool> isIgnored, string why) => new(isIgnored, why);

    private static object? OrOff(TimeSpan? duration) => duration == Timeout.InfiniteTimeSpan ? "off" : duration;

    private static object? OrUnlimited(int? attempts) => attempts == ServiceSettings.UnlimitedAttempts ? "unlimited" : attempts;

    private static bool IsTyped(ServiceDefinition service) => service.Type!.IsAssignableTo(typeof(ITypedHost));

    private static bool HasState(ServiceDefinition service) => DurableServices.FindStateType(service) is not null;

    private static bool HasBackgroundWork(ServiceDefinition service) => HasState(service) || service.ReceivesMessages;
}
