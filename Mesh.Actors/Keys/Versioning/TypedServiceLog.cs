using Microsoft.Extensions.Logging;

namespace Mesh.Keys;

/// <summary>Log events about the code of services and their stored data: 2360 to 2379 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class TypedServiceLog
{
    [LoggerMessage(
        2360,
        LogLevel.Warning,
        "Arguments of another version were ignored: {Method} of '{Service}' runs for key '{Key}' with default values. {Differences} "
        + "If a member was renamed, restore its JSON name with [JsonPropertyName]")]
    public static partial void ArgumentsReplaced(this ILogger log, string method, string service, string key, string differences);

    [LoggerMessage(
        2374,
        LogLevel.Warning,
        "Unknown member ignored: {Method} of '{Service}' runs for key '{Key}' without the stored value '{Member}', because this version of "
        + "the argument's type has no such member. Deploy a new member to all nodes before you send it. If you have removed it, no action is needed.")]
    public static partial void MemberIgnored(this ILogger log, string method, string service, string key, string member);

    [LoggerMessage(
        2362,
        LogLevel.Warning,
        "State is approaching its size limit: key '{Key}' of '{Service}' has {Bytes} bytes of state and reminders, and changes beyond "
        + "{MaxBytes} bytes are refused. Remove old data, or move lists that keep growing to an IStateMap")]
    public static partial void StateLarge(this ILogger log, string key, string service, int bytes, int maxBytes);

    [LoggerMessage(2363, LogLevel.Error, "The store refused a change to key '{Key}' of '{Service}': {Why}")]
    public static partial void StateRefused(this ILogger log, string key, string service, string why);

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

    [LoggerMessage(
        2367,
        LogLevel.Warning,
        "Restart required: hot reload changed the members of {Type}. Until the application restarts, services refuse calls that may "
        + "change something, and results omit the new members")]
    public static partial void RestartRequired(this ILogger log, string type);

    [LoggerMessage(2368, LogLevel.Warning, "Failed to check the store for data of services that no node offers: {Why}")]
    public static partial void StoreCheckFailed(this ILogger log, string why);

    [LoggerMessage(2369, LogLevel.Warning, "A registration for '{Service}' has no effect: Mesh does not resolve {Type}, because {Why}")]
    public static partial void RegistrationIgnored(this ILogger log, string service, string type, string why);

    [LoggerMessage(
        2371,
        LogLevel.Warning,
        "One class is registered as several services: {Class} implements {Services}, and each service has separate state for the same key. "
        + "To share the state, call AddService once, with one service interface that inherits the others")]
    public static partial void ClassAddedTwice(this ILogger log, string @class, string services);

    [LoggerMessage(
        2372,
        LogLevel.Warning,
        "A dependency could not be checked at startup: {Type} of '{Service}' was resolved without a request, with the placeholder "
        + "MeshKey '{Key}', and threw {Why} The node starts anyway. To avoid this warning, use the key and the state in methods, not in "
        + "constructors or factories")]
    public static partial void DependencyNotChecked(this ILogger log, string type, string service, string key, string why);

    [LoggerMessage(2373, LogLevel.Warning, "Failed to dispose of the dependencies of a keyed actor of the class {Class}")]
    public static partial void ActorScopeNotDisposed(this ILogger log, Exception exception, string @class);

    [LoggerMessage(
        2375,
        LogLevel.Warning,
        "Routed messages are stranded: a stopping node has stored messages for '{Service}' ({Count} keys), but no node offers that service. "
        + "Start a node that offers the service. If the entity has moved back to Cluster Sharding, stop its region first")]
    public static partial void RoutedMessagesStranded(this ILogger log, string service, int count);
}
