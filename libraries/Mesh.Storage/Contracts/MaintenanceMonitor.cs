using System.Collections.Concurrent;

namespace Mesh.Storage;

/// <summary>Records the failures of a store's maintenance tasks, which have no caller to report to. Thread-safe.</summary>
internal sealed class MaintenanceMonitor(TimeProvider clock)
{
    /// <summary>The slowest task runs once a minute, so this is its third failure in a row.</summary>
    public static readonly TimeSpan ReportAfter = TimeSpan.FromSeconds(90);

    /// <summary>A backup blocks the cleanup of replies for as long as it runs, which is normal.</summary>
    public static readonly TimeSpan ReportBlockedCleanupAfter = TimeSpan.FromHours(1);

    /// <summary>A task that has not run for this long has moved to another node.</summary>
    private static readonly TimeSpan ForgetAfter = TimeSpan.FromMinutes(3);

    private readonly ConcurrentDictionary<(string Task, string? Service), Failures> _failures = new();

    /// <summary>Runs one attempt of a task, and records its outcome.</summary>
    /// <param name="task">One of <see cref="MaintenanceTasks"/>.</param>
    /// <param name="attempt">The attempt. Its exceptions are rethrown.</param>
    /// <param name="service">The service, if the task runs separately for each. The success of one service does not clear another's failures.</param>
    public async Task<T> RunAsync<T>(string task, Func<Task<T>> attempt, string? service = null)
    {
        var key = (task, service);
        try
        {
            var result = await attempt().ConfigureAwait(false);
            _failures.TryRemove(key, out _);
            return result;
        }
        catch (Exception exception)
        {
            var now = clock.GetTimestamp();
            var first = _failures.TryGetValue(key, out var known) && IsRecent(known) ? known.First : now;
            _failures[key] = new(first, now, exception);
            throw;
        }
    }

    /// <summary>Returns the last error of a task that keeps failing, or null. If the task fails for several services, returns that of the first.</summary>
    public string? GetPersistentError(string task) => _failures
        .Where(entry => entry.Key.Task == task && IsPersistent(task, entry.Value))
        .OrderBy(entry => entry.Key.Service, StringComparer.Ordinal)
        .Select(entry => entry.Key.Service is { } service ? $"service {service}: {entry.Value.Exception.Message}" : entry.Value.Exception.Message)
        .FirstOrDefault();

    /// <summary>Forgets all failures. An outage of the whole store has its own alarm.</summary>
    public void Reset() => _failures.Clear();

    private bool IsPersistent(string task, Failures failures)
    {
        var isBlockedCleanup = task == MaintenanceTasks.ReplyCleanup && failures.Exception is DatabaseException { Fault: DatabaseFault.Delayed };
        var threshold = isBlockedCleanup ? ReportBlockedCleanupAfter : ReportAfter;
        return IsRecent(failures) && clock.GetElapsedTime(failures.First, failures.Last) >= threshold;
    }

    private bool IsRecent(Failures failures) => clock.GetElapsedTime(failures.Last) < ForgetAfter;

    /// <summary>An unbroken series of failures, with timestamps of the clock.</summary>
    private sealed record Failures(long First, long Last, Exception Exception);
}

/// <summary>The names of a store's maintenance tasks, as logs and alarms show them.</summary>
internal static class MaintenanceTasks
{
    public const string ReplyCleanup = "reply-cleanup";
    public const string ReminderSearch = "reminder-search";
    public const string MessageSearch = "message-search";
    public const string BacklogCount = "backlog-count";
    public const string NodeTable = "node-table";
    public const string RowCleanup = "row-cleanup";
    public const string IndexBuild = "index-build";
    public const string InboxCleanup = "inbox-cleanup";
    public const string EmptyKeyCleanup = "empty-key-cleanup";
    public const string JobRecordCleanup = "job-record-cleanup";

    public static IReadOnlyList<string> All { get; } =
        [ReplyCleanup, ReminderSearch, MessageSearch, BacklogCount, NodeTable, RowCleanup, IndexBuild, InboxCleanup, EmptyKeyCleanup, JobRecordCleanup];
}
