using Microsoft.Extensions.Logging;

namespace Mesh.Services;

/// <summary>Log events about full queues, short memory and a busy processor: 3300 to 3319 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class OverloadLog
{
    private const string ProcessorRemedy = "Give the process more CPU, add nodes, or look for code that blocks threads.";

    [LoggerMessage(
        3301,
        LogLevel.Information,
        "Memory is short: the heap uses {HeapMebibytes} of {AvailableMebibytes} MiB, so idle stored keys are unloaded early. Their next "
        + "calls load them again. If that makes calls too slow, give the process more memory.")]
    public static partial void IdleKeysUnloaded(this ILogger log, long heapMebibytes, long availableMebibytes);

    [LoggerMessage(
        3302,
        LogLevel.Warning,
        "Queue wait exceeded: a queue of service '{Service}', such as that of key '{Key}', is overloaded. It keeps growing, so calls that have "
        + "waited {MaxQueueWait} (max-queue-wait) are rejected. Make its methods faster, or use more keys or nodes.")]
    public static partial void QueueWaitExceeded(this ILogger log, string service, string? key, string maxQueueWait);

    [LoggerMessage(
        3303,
        LogLevel.Warning,
        "Processor overloaded: ever more calls of service '{Service}' wait for a thread, so calls that have waited {MaxQueueWait} "
        + "(max-queue-wait) are rejected. " + ProcessorRemedy)]
    public static partial void ThreadWaitExceeded(this ILogger log, string service, string maxQueueWait);

    [LoggerMessage(
        3304,
        LogLevel.Warning,
        "Processor overloaded: a check of the state store has failed while the thread pool of this node is starved. The database may be "
        + "healthy. " + ProcessorRemedy + " Error: {Why}")]
    public static partial void StoreCheckStarved(this ILogger log, string why);

    [LoggerMessage(
        3305,
        LogLevel.Warning,
        "Processor overloaded: requests of service '{Service}' are still running after their deadlines while this node lacks processor "
        + "time or threads. " + ProcessorRemedy)]
    public static partial void RequestsStarved(this ILogger log, string service);
}
