using Microsoft.Extensions.Logging;

namespace Mesh.Routing;

/// <summary>Log events about routes and ordered requests.</summary>
internal static partial class OrderedCallLog
{
    [LoggerMessage(
        2682,
        LogLevel.Error,
        "Tell failed in a route: the receiver of the message {MessageType} from the route to '{Service}' threw an exception. That message is lost, "
        + "and the route continues. Fix the receiver, for example the hash mapping of its router.")]
    public static partial void RouteTellFailed(this ILogger log, string messageType, string service, Exception exception);

    [LoggerMessage(2940, LogLevel.Warning, "Routed message dropped: the route to '{Service}' did not run the message {MessageType}. {Why}")]
    public static partial void RoutedMessageDropped(this ILogger log, string service, string messageType, string why);

    [LoggerMessage(2941, LogLevel.Warning, "Routed message failed: {MessageType} for key '{Key}' of service '{Service}'. {Why}")]
    public static partial void RoutedMessageFailed(this ILogger log, string messageType, string key, string service, string why, Exception? exception);

    [LoggerMessage(
        2942,
        LogLevel.Warning,
        "Ordered calls abandoned: this node has exited before {Count} routed messages or ordered requests for '{Service}' could run. They "
        + "were only in memory. Use durable messages for work that must survive its node.")]
    public static partial void OrderedCallsAbandoned(this ILogger log, int count, string service);

    [LoggerMessage(
        2943,
        LogLevel.Warning,
        "Routed messages are waiting: no node offers the service '{Service}'. Start a node that has the service, or add it with AddService.")]
    public static partial void RouteWaitsForService(this ILogger log, string service);

    [LoggerMessage(
        2944,
        LogLevel.Warning,
        "Route not stopped: the application has stopped the actor of the route to '{Service}', but a route runs as long as its node. "
        + "Remove that call of Stop.")]
    public static partial void RouteStopped(this ILogger log, string service);

    [LoggerMessage(
        2945,
        LogLevel.Warning,
        "Ordered request failed: a request with KeepOrder for key '{Key}' of service '{Service}' has no reply ({Outcome}, {Reason}), and no "
        + "sender that could be told. Use Ask, or Tell with a sender, to get each result. Cause: {Detail}")]
    public static partial void OrderedRequestFailed(this ILogger log, string key, string service, Outcome outcome, Reason reason, string? detail);

    [LoggerMessage(
        2946,
        LogLevel.Warning,
        "Routed call is retried: a call to key '{Key}' of service '{Service}' has failed ({Outcome}, {Reason}). The key's later messages "
        + "wait. Cause: {Detail}")]
    public static partial void RoutedCallRepeated(this ILogger log, string key, string service, Outcome outcome, Reason reason, string? detail);

    [LoggerMessage(
        2947,
        LogLevel.Information,
        "Routed messages stored: {Count} messages for '{Service}' will run as durable messages, on a node that offers the service. "
        + "Storing them took {Seconds:0.0} s.")]
    public static partial void RoutedMessagesStored(this ILogger log, int count, string service, double seconds);

    [LoggerMessage(
        2948,
        LogLevel.Error,
        "Routed messages lost: this node has stopped, and {Count} messages for '{Service}' may have neither run nor been stored. {Why}")]
    public static partial void RoutedMessagesLost(this ILogger log, int count, string service, string why);

    [LoggerMessage(
        2949,
        LogLevel.Warning,
        "Routed messages wait for stored messages: the route to '{Service}' sends nothing to key '{Key}' until the messages that an "
        + "earlier stop has stored for that key have run or are parked. {Why}")]
    public static partial void RouteWaitsForStoredMessages(this ILogger log, string service, string key, string why);
}
