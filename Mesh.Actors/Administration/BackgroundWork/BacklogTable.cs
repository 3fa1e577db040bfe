using System.Collections.Immutable;
using System.Globalization;
using Mesh.Storage;
using Mesh.Workflows;

namespace Mesh.Administration;

/// <summary>Waiting work as text, for <c>pbm state backlog</c>.</summary>
/// <param name="Title">The heading.</param>
/// <param name="Columns">The headings of the columns. The first column has the service, and the other columns have figures.</param>
/// <param name="Rows">One row for each service.</param>
internal sealed record BacklogTable(string Title, ImmutableArray<string> Columns, ImmutableArray<ImmutableArray<string>> Rows)
{
    private const string Unknown = "unknown";

    /// <summary>Returns the tables of messages and of workflows. Services and tables without work are left out.</summary>
    public static ImmutableArray<BacklogTable> Create(
        IEnumerable<Backlog> services, IEnumerable<KeyValuePair<string, WorkflowBacklog>> workflows)
    {
        var serviceRows = services
            .Where(service => service.Waiting + service.Parked + service.Late > 0)
            .OrderBy(service => service.Service, StringComparer.Ordinal)
            .Select(CreateRow);
        var workflowRows = workflows
            .Where(workflow => workflow.Value is not { ForWorker.Count: 0, ForLimit.Count: 0, Scheduled: 0, Running: 0 })
            .OrderBy(workflow => workflow.Key, StringComparer.Ordinal)
            .Select(workflow => CreateRow(workflow.Key, workflow.Value));
        BacklogTable[] tables =
        [
            new(
                "Backlog of messages and reminders",
                ["Service", "Waiting messages", "Oldest", "Parked", "Late reminders", "Overdue by"],
                [.. serviceRows]),
            new(
                "Backlog of workflows",
                ["Workflow", "Scheduled or waiting", "Queued for a worker", "Oldest", "Queued for a limit", "Oldest", "Running"],
                [.. workflowRows]),
        ];
        return [.. tables.Where(table => !table.Rows.IsEmpty)];
    }

    private static ImmutableArray<string> CreateRow(Backlog backlog) =>
    [
        backlog.Service,
        FormatCount(backlog.Waiting, Backlog.MaxCount),
        FormatAge(backlog.Waiting, backlog.MessageAge),
        FormatCount(backlog.Parked, Backlog.MaxCount),
        FormatCount(backlog.Late, Backlog.MaxCount),
        FormatAge(backlog.Late, backlog.ReminderAge),
    ];

    private static ImmutableArray<string> CreateRow(string service, WorkflowBacklog backlog) =>
    [
        service,
        FormatCount(backlog.Scheduled, WorkflowBacklog.MaxCount),
        FormatCount(backlog.ForWorker.Count, WorkflowBacklog.MaxCount),
        FormatAge(backlog.ForWorker.Count, backlog.ForWorker.Age),
        FormatCount(backlog.ForLimit.Count, WorkflowBacklog.MaxCount),
        FormatAge(backlog.ForLimit.Count, backlog.ForLimit.Age),
        FormatCount(backlog.Running, WorkflowBacklog.MaxCount),
    ];

    private static string FormatCount(long? count, int max) =>
        count is null ? Unknown : string.Create(CultureInfo.InvariantCulture, $"{count:N0}{(count >= max ? "+" : "")}");

    private static string FormatAge(long count, TimeSpan? age) => age switch
    {
        _ when count == 0 => "-",
        null => Unknown,
        { TotalMinutes: < 1 } time => $"{Math.Max(0, time.Seconds)} s",
        { TotalHours: < 1 } time => $"{time.Minutes} min {time.Seconds} s",
        { TotalDays: < 1 } time => $"{time.Hours} h {time.Minutes} min",
        { } time => $"{time.Days} d {time.Hours} h",
    };
}
