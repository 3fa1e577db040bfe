using Microsoft.Extensions.Logging;

namespace Mesh.FailureDetection;

/// <summary>Log messages about replicas that cannot serve calls: events 1450 to 1499 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class StandAsideLog
{
    public const string Remedy =
        "Look for code that blocks threads, such as Task.Wait, Thread.Sleep or synchronous I/O, or give the process more CPU.";

    public static string GetRemedy(ReplicaProblem problem) => problem switch
    {
        ReplicaProblem.ThreadPoolStarved => Remedy,
        ReplicaProblem.StoreLost or ReplicaProblem.StoreSlow => "Check the network, firewalls and proxies between that replica and the database.",
        _ => "Open the data port (mesh.node.data-port) between all replicas, and check the network between them.",
    };

    [LoggerMessage(
        1450,
        LogLevel.Warning,
        "The thread pool of this node is starved: it has {Threads} threads, and {Waiting} work items wait. " + Remedy)]
    public static partial void ThreadPoolStarved(this ILogger log, int threads, long waiting);

    [LoggerMessage(1451, LogLevel.Information, "The thread pool of this node has recovered. No action is needed.")]
    public static partial void ThreadPoolRecovered(this ILogger log);

    [LoggerMessage(
        1452,
        LogLevel.Warning,
        "This replica stands aside, because {Why}. Other replicas serve its stored keys until it has recovered. {Remedy}")]
    public static partial void StandsAside(this ILogger log, string why, string remedy);

    [LoggerMessage(1453, LogLevel.Information, "This replica serves its stored keys again, because {Why}.")]
    public static partial void ServesAgain(this ILogger log, string why);

    [LoggerMessage(
        1454,
        LogLevel.Error,
        "Ending the process with exit code {ExitCode}: its thread pool is starved, so the shutdown has not finished in {Seconds} s. " + Remedy)]
    public static partial void ExitForced(this ILogger log, int exitCode, double seconds);

    [LoggerMessage(
        1460,
        LogLevel.Warning,
        "Thread pool minimum raised to {Minimum}: the pool's threads are blocked, and work has waited for a second. "
        + "Look for code that blocks threads, such as Task.Wait, Thread.Sleep or synchronous I/O.")]
    public static partial void ThreadsAdded(this ILogger log, int minimum);

    [LoggerMessage(1461, LogLevel.Information, "Thread pool minimum restored: the added threads are not needed. No action is needed.")]
    public static partial void ThreadsRestored(this ILogger log);
}
