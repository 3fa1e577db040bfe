using Microsoft.Extensions.Logging;

namespace Mesh.Services;

/// <summary>Log messages about the services that this node hosts: events 1600 to 1699 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class ServiceLog
{
    [LoggerMessage(
        1600,
        LogLevel.Error,
        "Unhandled exception in service '{Service}'. This attempt to run the request failed. "
        + "Use the stack trace to fix the service's code.")]
    public static partial void HandlerThrew(this ILogger log, Exception fault, string service);

    [LoggerMessage(
        1601,
        LogLevel.Warning,
        "Abandoned {Count} handlers of service '{Service}', because they ignored their cancellation token for 250 ms. "
        + "{Running} abandoned handlers are still running. Make the handler observe the token, or increase the callers' deadlines.")]
    public static partial void HandlersGivenUp(this ILogger log, int count, string service, int running);

    [LoggerMessage(
        1602,
        LogLevel.Warning,
        "Suspending service '{Service}' ({Keys} active keys): this node has lost its lease, because it cannot reach a quorum. "
        + "Running requests are canceled. Check the voters and the network.")]
    public static partial void StrictWorkStopped(this ILogger log, string service, int keys);

    [LoggerMessage(
        1603,
        LogLevel.Error,
        "Failed to activate an actor of service '{Service}'. Requests for the actor's key fail until activation succeeds. "
        + "Check the exception and the actor's OnActivate method.")]
    public static partial void ActivationFailed(this ILogger log, Exception fault, string service);

    [LoggerMessage(
        1604,
        LogLevel.Error,
        "Failed to deactivate an actor of service '{Service}' (reason for stopping: {Reason}). "
        + "{Step} threw an exception or exceeded deactivate-timeout, and did not finish its work. Check the exception.")]
    public static partial void DeactivationFailed(this ILogger log, Exception fault, string service, DeactivationReason reason, string step);

    [LoggerMessage(
        1607,
        LogLevel.Warning,
        "Timers lost: an actor of service '{Service}' stopped ({Reason}) with {Timers} active timers, which will not fire. "
        + "For work that must run at a certain time, use the reminders of a typed service or an external scheduler, or increase "
        + "passivate-after.")]
    public static partial void TimersLost(this ILogger log, string service, DeactivationReason reason, int timers);

    [LoggerMessage(
        1608,
        LogLevel.Information,
        "Failover: this node serves stored keys of service '{Service}' in place of {Silent}, which is not responding or stands aside. "
        + "This continues until the owner recovers or is removed. No action is needed on this node.")]
    public static partial void StandsIn(this ILogger log, string service, string silent);

    [LoggerMessage(
        1609,
        LogLevel.Warning,
        "Hung request: {Method} for key '{Key}' of service '{Service}' is still running after its deadline, and blocks its key. "
        + "Make the method observe its cancellation token. Mesh frees a stored key of a typed service after abandon-after. "
        + "To free any other key, restart this node.")]
    public static partial void RequestHangs(this ILogger log, string service, string key, string method);
}
