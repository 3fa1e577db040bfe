using System.Text.Json;

namespace Mesh.Administration;

/// <summary>Asks a node for the messages, reminders and steps that it runs.</summary>
/// <param name="Name">The service, workflow or limit whose work to list; null to only count all work.</param>
/// <param name="IsLimit">Whether the name is that of a limit.</param>
/// <param name="After">The position after which the list continues.</param>
internal sealed record RunningWorkQuery(string? Name, bool IsLimit, string After);

/// <summary>The work that a node runs.</summary>
/// <param name="Counts">The counts of all work, if the query has no name.</param>
/// <param name="Workflows">The node's workflows, if the query has no name.</param>
/// <param name="Items">A page of the list. If the query has no name, the messages and reminders that have run longest.</param>
/// <param name="HasMore">Whether the list continues.</param>
internal sealed record RunningWorkAnswer(RunningCount[] Counts, string[] Workflows, RunningWork[] Items, bool HasMore)
{
    private const int MaxPageBytes = NodeQueryFormat.MaxBodyBytes * 3 / 4;

    public static RunningWorkAnswer Create(RunningWorkQuery query, IEnumerable<RunningWork> running, IEnumerable<string> workflows)
    {
        if (query.Name is null)
        {
            var all = running.ToList();
            var counts = all.CountBy(work => (work.Service, work.Limit, work.IsStep, work.IsLeased))
                .Select(count => new RunningCount(count.Key.Service, count.Key.Limit, count.Key.IsStep, count.Value, count.Key.IsLeased));
            var longest = all.Where(work => !work.IsStep).OrderBy(work => work.IsLeased).ThenBy(work => work.Since); // the store knows leases
            return new([.. counts], [.. workflows], TakePage(longest, NodeQueryFormat.MaxBodyBytes / 2), HasMore: false);
        }

        var matches = running
            .Where(work => (query.IsLimit ? work.Limit : work.Service) == query.Name)
            .Where(work => string.CompareOrdinal(work.GetPosition(), query.After) > 0)
            .OrderBy(work => work.GetPosition(), StringComparer.Ordinal)
            .ToList();
        var page = TakePage(matches, MaxPageBytes);
        return new([], [], page, HasMore: page.Length < matches.Count);
    }

    private static RunningWork[] TakePage(IEnumerable<RunningWork> running, int maxBytes)
    {
        var bytes = 0;
        return [.. running.TakeWhile(work => (bytes += Measure(work)) <= maxBytes)];
    }

    private static int Measure(RunningWork work) => JsonSerializer.SerializeToUtf8Bytes(work, NodeQueryJson.Of<RunningWork>()).Length;
}

/// <summary>The number of steps, or of messages and reminders, that a node runs for one service and under one limit.</summary>
internal sealed record RunningCount(string Service, string? Limit, bool IsStep, int Count, bool IsLeased = false);

/// <summary>A message, a reminder or a step that is executing.</summary>
/// <param name="Service">The service or the workflow.</param>
/// <param name="Key">The key.</param>
/// <param name="Name">The method of a message, or the name of a reminder or a step.</param>
/// <param name="Since">When the attempt began.</param>
/// <param name="Number">The number of a message; otherwise null.</param>
/// <param name="IsStep">Whether this is a step.</param>
/// <param name="Limit">The limit of a step; null for none.</param>
/// <param name="IsJob">Whether the message is a job.</param>
/// <param name="IsLeased">Whether a worker runs the message under a lease.</param>
internal sealed record RunningWork(
    string Service, string Key, string Name, DateTimeOffset Since, long? Number, bool IsStep, string? Limit, bool IsJob = false,
    bool IsLeased = false)
{
    /// <summary>Returns the text by which a list is ordered. No key contains U+0000.</summary>
    public string GetPosition() => $"{Service}\0{Key}\0{IsStep}\0{Name}";
}

/// <summary>Names the row of a job that an operator has canceled. A later job with the same ID has another number.</summary>
internal sealed record CancelJobQuery(string Service, string Key, long Number, Guid? Id);
