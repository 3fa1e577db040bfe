using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Nodes;
using Mesh.Inspection;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>background schedules</c> and <c>trigger</c>.</summary>
internal static class ScheduleCommands
{
    /// <summary>Each format has a time zone, because the node cannot know the operator's.</summary>
    private static readonly string[] TimeFormats =
        ["yyyy-MM-dd'T'HH:mm'Z'", "yyyy-MM-dd'T'HH:mmzzz", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzzz"];

    /// <summary>Viewers see that a schedule is paused, but not who has paused it or why.</summary>
    public static CommandDefinition List { get; } = new(
        "schedules",
        "Lists the schedules with their next times, last runs and skipped occurrences.",
        [],
        context => ListAsync(context).ExplainFailuresAsync())
    { Role = PbmRole.Viewer };

    public static CommandDefinition Trigger { get; } = new(
        "trigger",
        "Starts one run of a schedule now.",
        [
            ArgumentDefinition.Positional("schedule", "the name of the schedule"),
            ArgumentDefinition.Switch("at", "the past due time that the run sees, such as 2027-03-28T19:00Z (default: now)", null, "--at"),
        ],
        context => TriggerAsync(context).ExplainFailuresAsync());

    private static async IAsyncEnumerable<Output> ListAsync(CommandContext context)
    {
        var schedules = await context.Services.GetRequiredService<ScheduleControl>().ListAsync(context.Cancellation);
        OutputColumn[] columns =
        [
            new("NAME"), new("CALLS"), new("EXPRESSION"), new("TIME ZONE"), new("NEXT"), new("LAST RUN"), new("SKIPPED", ToTheRight: true),
            new("OUTCOMES, NEWEST FIRST"),
        ];
        yield return new(
            new JsonObject { ["schedules"] = new JsonArray([.. schedules.Select(CreateDocument)]) },
            schedules.Count == 0 ? [Output.LineOf("No node has a schedule.")] : [.. Output.Table([.. columns], schedules.Select(CreateRow))]);
    }

    private static async IAsyncEnumerable<Output> TriggerAsync(CommandContext context)
    {
        var name = context.Arguments.Required("schedule");
        var key = await context.Services.GetRequiredService<ScheduleControl>()
            .TriggerAsync(name, ParseTime(context.Arguments.Value("at")), CancellationToken.None);
        yield return new(new JsonObject { ["schedule"] = name, ["key"] = key }, [Output.LineOf($"Triggered '{name}'. The run has the key {key}.")]);
    }

    private static DateTimeOffset? ParseTime(string? text)
    {
        if (text is null)
        {
            return null;
        }

        return DateTimeOffset.TryParseExact(text, TimeFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? time
            : throw new CommandFailedException(
                $"--at is \"{text}\"; it must be a time with a zone, such as 2027-03-28T19:00Z or 2027-03-28T21:00:00+02:00.");
    }

    private static JsonObject CreateDocument(BackgroundSchedule schedule) => new()
    {
        ["name"] = schedule.Name,
        ["service"] = schedule.Service,
        ["method"] = schedule.Method,
        ["expression"] = schedule.Expression,
        ["timeZone"] = schedule.TimeZone,
        ["declaredExpression"] = schedule.DeclaredExpression,
        ["declaredTimeZone"] = schedule.DeclaredTimeZone,
        ["nextDueTime"] = schedule.NextDueTime is { } next ? UtcText.Iso(next) : null,
        ["lastRunKey"] = schedule.LastRunKey,
        ["lastDueTime"] = schedule.LastDueTime is { } last ? UtcText.Iso(last) : null,
        ["running"] = schedule.IsRunning,
        ["skipped"] = schedule.SkipCount,
        ["paused"] = schedule.Pause is not null,
        ["recentRuns"] = new JsonArray([.. schedule.RecentRuns.Select(CreateRunDocument)]),
    };

    private static JsonObject CreateRunDocument(BackgroundScheduleRun run) => new()
    {
        ["service"] = run.Service,
        ["key"] = run.Key,
        ["dueTime"] = UtcText.Iso(run.DueTime),
        ["outcome"] = run.OutcomeName,
        ["durationSeconds"] = run.Duration?.TotalSeconds,
    };

    private static string DescribeRun(BackgroundScheduleRun run) => run.Duration is { } duration
        ? string.Create(CultureInfo.InvariantCulture, $"{run.OutcomeName} ({duration.TotalSeconds:0.##} s)")
        : run.OutcomeName;

    private static string AddDeclared(string value, string? declared) => declared is null ? value : $"{value} (declared: {declared})";

    private static ImmutableArray<OutputSpan> CreateRow(BackgroundSchedule schedule) =>
    [
        schedule.Name,
        $"{schedule.Service}.{schedule.Method}",
        AddDeclared(schedule.Expression, schedule.DeclaredExpression),
        AddDeclared(schedule.TimeZone, schedule.DeclaredTimeZone),
        schedule switch
        {
            { Pause: { } pause } => $"paused until {pause.EndText}",
            { NextDueTime: { } next } => UtcText.DateAndMinute(next),
            _ => "-",
        },
        schedule.LastDueTime is { } last ? $"{UtcText.DateAndMinute(last)}, {(schedule.IsRunning ? "not ended" : "ended")}" : "-",
        schedule.SkipCount.ToString(CultureInfo.InvariantCulture),
        string.Join(", ", schedule.RecentRuns.Select(DescribeRun).DefaultIfEmpty("-")),
    ];
}
