using Microsoft.Extensions.Logging;

namespace Mesh.Services;

/// <summary>Log events about full queues and short memory: 3300 to 3319 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class OverloadLog
{
    [LoggerMessage(
        3300,
        LogLevel.Warning,
        "Queue overloaded: service '{Service}' gets more calls than it can run before their deadlines, and rejects the excess, such as a "
        + "call for key '{Key}'. Make its methods faster, use more keys or nodes, or raise the concurrency of a stateless service.")]
    public static partial void QueueOverloaded(this ILogger log, string service, string? key);

    [LoggerMessage(
        3301,
        LogLevel.Information,
        "Memory is short: the heap uses {HeapMebibytes} of {AvailableMebibytes} MiB, so idle stored keys are unloaded early. Their next "
        + "calls load them again. If that makes calls too slow, give the process more memory.")]
    public static partial void IdleKeysUnloaded(this ILogger log, long heapMebibytes, long availableMebibytes);
}
