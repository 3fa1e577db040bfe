using Microsoft.Extensions.Logging;

namespace Mesh.Background;

/// <summary>Log events about the periodic searches of the store.</summary>
internal static partial class SweepLog
{
    [LoggerMessage(
        2309,
        LogLevel.Information,
        "Reminders or messages of '{Service}' are overdue, so this node takes over the search for due work. A backlog, a hung key, or "
        + "a node that has lost its connection to the store can cause this")]
    public static partial void SweepsInstead(this ILogger log, string service);

    [LoggerMessage(
        2364,
        LogLevel.Warning,
        "Stored data belongs to a service that no node offers: '{Service}'. If the service was renamed, restore its name in "
        + "[MeshService], or move the data with \"pbm state export\" and \"pbm state import\"")]
    public static partial void ServiceNotOffered(this ILogger log, string service);

    [LoggerMessage(
        2365,
        LogLevel.Warning,
        "Stored subscriptions receive no events: keys of '{Service}' subscribed to '{Topic}', but no node has a method of that service "
        + "for that topic. If the event type was renamed, restore the topic's name with [MeshTopic]. If the method was removed on "
        + "purpose, run \"pbm state unsubscribe\". Until then, the events wait in the store")]
    public static partial void SubscriptionsUnused(this ILogger log, string service, string topic);

    [LoggerMessage(2368, LogLevel.Warning, "Failed to check the store for data of services that no node offers: {Why}")]
    public static partial void StoreCheckFailed(this ILogger log, string why);

    [LoggerMessage(
        2375,
        LogLevel.Warning,
        "Routed messages are stranded: a stopping node has stored messages for '{Service}' ({Count} keys), but no node offers that service. "
        + "Start a node that offers the service. If the entity has moved back to Cluster Sharding, stop its region first")]
    public static partial void RoutedMessagesStranded(this ILogger log, string service, int count);

    [LoggerMessage(
        2830,
        LogLevel.Warning,
        "Bulk deletion failed: the ended instances of '{Service}' are deleted one at a time, which is slower. If this continues, fix the "
        + "cause: {Why}")]
    public static partial void BulkDeletionFailed(this ILogger log, string service, string why);
}
