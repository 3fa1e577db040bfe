using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Nodes;
using Mesh.Inspection;
using Mesh.Storage;
using Mesh.Telemetry;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>background list</c>: the pauses and the changed limits.</summary>
internal static class PauseListCommand
{
    public static CommandDefinition Definition { get; } = new(
        "list", "Lists the pauses and the changed limits, with the work that waits.", [], context => RunAsync(context).ExplainFailuresAsync());

    public static JsonObject CreateDocument(BackgroundPause pause) => new()
    {
        ["service"] = pause.Target.Kind == PauseTargetKind.Service ? pause.Target.Name : null,
        ["limit"] = pause.Target.Kind == PauseTargetKind.Limit ? pause.Target.Name : null,
        ["partition"] = pause.Target.Partition,
        ["schedule"] = pause.Target.Kind == PauseTargetKind.Schedule ? pause.Target.Name : null,
        ["since"] = UtcText.Iso(pause.Since),
        ["until"] = pause.Until is { } until ? UtcText.Iso(until) : null,
        ["by"] = pause.By,
        ["reason"] = pause.Reason,
    };

    private static async IAsyncEnumerable<Output> RunAsync(CommandContext context)
    {
        StoreAccess.GetStore(context);
        var table = await context.Services.GetRequiredService<PauseControl>().ReadAsync(context.Cancellation);
        var counts = context.Services.GetRequiredService<WorkCountCache>();
        var mail = new Lazy<Task<IReadOnlyList<Backlog>>>(() => counts.Services.CountAsync(context.Cancellation));
        var pauses = new List<(BackgroundPause Pause, long? Waiting)>();
        foreach (var pause in table.Pauses)
        {
            pauses.Add((pause, await TryCountAsync(context, pause.Target, mail)));
        }

        yield return new(
            new JsonObject
            {
                ["pauses"] = new JsonArray([.. pauses.Select(entry => CreateDocument(entry.Pause, entry.Waiting))]),
                ["limits"] = new JsonArray([.. table.Limits.Select(CreateDocument)]),
            },
            table.Count == 0 ? [Output.LineOf("Nothing is paused, and no limit is changed.")] : [.. Format(pauses, table.Limits)]);
    }

    /// <summary>Counts the work that waits for a target. Returns null if this node cannot count it, which must not hide the pause.</summary>
    private static async Task<long?> TryCountAsync(CommandContext context, PauseTarget target, Lazy<Task<IReadOnlyList<Backlog>>> mail)
    {
        if (target.Kind == PauseTargetKind.Schedule) // its occurrences are skipped, and do not wait
        {
            return null;
        }

        var workflows = context.Services.GetService<IWorkflowOperations>();
        try
        {
            if (target.Kind == PauseTargetKind.Limit)
            {
                return workflows is null || target.Partition is not null
                    ? null
                    : (await workflows.GetLimitAsync(target.Name, count: 0, context.Cancellation)).WaiterCount;
            }

            if (workflows?.Services.Contains(target.Name) == true)
            {
                var instances = await context.Services.GetRequiredService<IWorkflowBacklogs>().GetAsync(target.Name, context.Cancellation);
                return instances.ForWorker.Count + instances.ForLimit.Count;
            }

            // A service that this node does not offer may be a workflow, whose steps are not mail.
            var isOffered = context.Services.GetRequiredService<IMeshState>().View.Self?.Services.Contains(target.Name) == true;
            return isOffered ? (await mail.Value).Where(backlog => backlog.Service == target.Name).Sum(backlog => backlog.Waiting + backlog.Late) : null;
        }
        catch (MeshException)
        {
            return null;
        }
    }

    private static JsonObject CreateDocument(BackgroundPause pause, long? waiting)
    {
        var document = CreateDocument(pause);
        document["waiting"] = waiting;
        return document;
    }

    private static JsonObject CreateDocument(LimitChange change) => new()
    {
        ["limit"] = change.Limit,
        ["concurrency"] = change.Size.Concurrency,
        ["concurrencyPerPartition"] = change.Size.ConcurrencyPerPartition,
        ["rateCount"] = change.Size.RateCount,
        ["ratePeriodSeconds"] = change.Size.RatePeriod?.TotalSeconds,
        ["since"] = UtcText.Iso(change.Since),
        ["by"] = change.By,
        ["reason"] = change.Reason,
    };

    private static IEnumerable<OutputPart> Format(List<(BackgroundPause Pause, long? Waiting)> pauses, ImmutableArray<LimitChange> limits) =>
        Output.Table(
            [new("WHAT"), new("CHANGE"), new("UNTIL"), new("WAITING", ToTheRight: true), new("BY, WHEN AND WHY")],
            pauses.Select(entry => CreateRow(entry.Pause, entry.Waiting)).Concat(limits.Select(CreateRow)));

    private static ImmutableArray<OutputSpan> CreateRow(BackgroundPause pause, long? waiting) =>
    [
        pause.Target switch
        {
            { Kind: PauseTargetKind.Service } service => service.Name,
            { Kind: PauseTargetKind.Schedule } schedule => $"schedule {schedule.Name}",
            { Partition: null } limit => $"limit {limit.Name}",
            var part => $"limit {part.Name}, partition {part.Partition}",
        },
        "paused",
        pause.Until is { } until ? UtcText.DateAndMinute(until) : "resumed",
        waiting?.ToString(CultureInfo.InvariantCulture) ?? "-",
        DescribeOrigin(pause.By, pause.Since, pause.Reason),
    ];

    private static ImmutableArray<OutputSpan> CreateRow(LimitChange change) =>
        [$"limit {change.Limit}", change.Size.Describe(), "reset", "-", DescribeOrigin(change.By, change.Since, change.Reason)];

    /// <summary>One long cell can wrap. Three short cells cannot, so a terminal of 80 columns would cut them.</summary>
    private static string DescribeOrigin(string by, DateTimeOffset since, string? reason) =>
        $"{by} at {UtcText.DateAndMinute(since)}{(reason is null ? "" : ": ")}{reason}";
}
