using Microsoft.Extensions.Logging;

namespace Mesh.Services;

/// <summary>Log messages about the services that this node hosts: events 1600 to 1699 of <c>docs/logs.md</c>.</summary>
internal static partial class ServiceLog
{
    [LoggerMessage(1600, LogLevel.Error, "The handler of '{Service}' threw")]
    public static partial void HandlerThrew(this ILogger log, Exception fault, string service);

    [LoggerMessage(
        1601,
        LogLevel.Warning,
        "{Count} handlers of '{Service}' ignored their cancellation for 250 ms and were given up; {Running} still run")]
    public static partial void HandlersGivenUp(this ILogger log, int count, string service, int running);

    [LoggerMessage(1602, LogLevel.Warning, "'{Service}' stops what it runs, {Keys} keys: this node has no lease")]
    public static partial void StrictWorkStopped(this ILogger log, string service, int keys);

    [LoggerMessage(1603, LogLevel.Error, "The actor of a key of '{Service}' could not be activated")]
    public static partial void ActivationFailed(this ILogger log, Exception fault, string service);

    [LoggerMessage(1604, LogLevel.Error, "An actor of '{Service}' could not be deactivated ({Reason})")]
    public static partial void DeactivationFailed(this ILogger log, Exception fault, string service, DeactivationReason reason);

    [LoggerMessage(1605, LogLevel.Error, "'{Service}' could not be made")]
    public static partial void ServiceNotMade(this ILogger log, Exception fault, string service);

    [LoggerMessage(1606, LogLevel.Warning, "The start waits for '{Service}': its constructor, or one of what that takes, does not return")]
    public static partial void ServiceTakesLong(this ILogger log, string service);

    [LoggerMessage(1607, LogLevel.Warning, "An actor of '{Service}' stopped ({Reason}) with {Timers} timers, which will not fire")]
    public static partial void TimersLost(this ILogger log, string service, DeactivationReason reason, int timers);

    [LoggerMessage(1608, LogLevel.Information, "This node answers for keys of '{Service}' in place of {Silent}, which is silent")]
    public static partial void StandsIn(this ILogger log, string service, string silent);

    [LoggerMessage(
        1609,
        LogLevel.Warning,
        "A request for key '{Key}' of '{Service}' ignores that its deadline has passed. Until it ends, others for this key are refused")]
    public static partial void RequestHangs(this ILogger log, string service, string key);
}
