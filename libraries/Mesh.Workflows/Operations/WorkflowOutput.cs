using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Mesh.Administration;
using Mesh.Inspection;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>Formats the output of <c>pbm workflows</c>, as text and as JSON.</summary>
internal static class WorkflowOutput
{
    private const int MaxCellChars = 80;

    public static Output DescribeCounts(WorkflowPhase[] phases, IReadOnlyList<(string Service, long[] Counts)> workflows) => new(
        ToNode(workflows.ToDictionary(row => row.Service, row => phases.Zip(row.Counts).ToDictionary(count => count.First, count => count.Second))),
        [
            .. Output.Table(
                [new("WORKFLOW"), .. phases.Select(phase => new OutputColumn($"{phase}".ToUpperInvariant(), ToTheRight: true))],
                workflows.Select(row => Row([row.Service, .. row.Counts.Select(count => Format(count))]))),
        ]);

    public static Output DescribePage(string service, MeshQueryPage<WorkflowInfo> page)
    {
        var items = page.Items
            .Select(item => new ListedInstance(
                item.Key, item.Value.Phase, item.Value.StartedAt, item.Value.EndedAt, item.Value.Reason, item.Value.View))
            .ToArray();
        var columns = items.Any(item => item.View is not null) ? 6 : 5;
        OutputColumn[] header = [new("KEY"), new("PHASE"), new("STARTED (UTC)"), new("ENDED (UTC)"), new("REASON"), new("VIEW")];
        var table = items.Length == 0
            ? [Output.LineOf($"No instance of {service} matches.")]
            : Output.Table(
                [.. header[..columns]],
                items.Select(item => Row(
                    item.Key, $"{item.Phase}", Format(item.StartedAt), Format(item.EndedAt), Shorten(item.Reason), Shorten(
                        item.View?.GetRawText()))
                    [..columns]));
        var more = page.ContinuationToken is { } token ? [Output.LineOf($"There are more instances. Continue with --after={token}")] : Array.Empty<OutputPart>();
        return new(ToNode(new { items, page.ContinuationToken }), [.. table, .. more]);
    }

    public static Output DescribeStatus(WorkflowStatus<JsonElement?> status) => new(ToNode(status), [.. DescribeParts(status)]);

    public static Output DescribeInstance(WorkflowStatus<JsonElement?> status, IReadOnlyList<WorkflowEvent> history, bool hasMore) => new(
        ToNode(new { status, history, hasMore }),
        [
            .. DescribeParts(status),
            Output.LineOf(""),
            .. Output.Table(
                [new("#", ToTheRight: true), new("ENDED (UTC)"), new("KIND"), new("NAME"), new("OUTCOME")],
                history.Select(entry => Row($"{entry.Number}", Format(entry.At), $"{entry.Kind}", entry.Name, Shorten(DescribeOutcome(entry))))),
            .. hasMore ? [Output.LineOf($"There are more events. Continue with --after={history[^1].Number}")] : Array.Empty<OutputPart>(),
        ]);

    public static Output DescribeDeletion(string service, string key) =>
        new(ToNode(new { service, key, isDeleted = true }), [Output.LineOf($"The workflow instance {service}/{key} was deleted.")]);

    public static Output DescribeLimits(IReadOnlyList<LimitStatus> limits) => new(
        ToNode(limits.Select(limit => new { limit.Name, limit.Settings, limit.HolderCount, limit.WaiterCount })),
        limits.Count == 0
            ? [Output.LineOf("This node has no limit.")]
            : [
                .. Output.Table(
                    [new("LIMIT"), new("HOLDERS", ToTheRight: true), new("WAITERS", ToTheRight: true), new("SETTINGS")],
                    limits.Select(limit => Row(limit.Name, Format(limit.HolderCount), Format(limit.WaiterCount), limit.Settings))),
            ]);

    public static Output DescribeLimit(LimitStatus limit)
    {
        var users = limit.Holders.Select(user => (State: "holds", User: user)).Concat(
            limit.Waiters.Select(user => (State: "waits", User: user)));
        return new(
            ToNode(limit),
            [
                .. LabelledText.Parts("Limit", limit.Settings),
                .. LabelledText.Parts("Holders", Format(limit.HolderCount)),
                .. LabelledText.Parts("Waiters", Format(limit.WaiterCount)),
                Output.LineOf(""),
                .. Output.Table(
                    [new("STATE"), new("WORKFLOW"), new("KEY"), new("STEP"), new("PARTITION"), new("SINCE (UTC)")],
                    users.Select(row => Row(
                        row.State, row.User.Service, row.User.Key, row.User.Step, row.User.Partition ?? "", Format(row.User.Since)))),
            ]);
    }

    private static IEnumerable<OutputPart> DescribeParts(WorkflowStatus<JsonElement?> status)
    {
        (string Label, string? Value)[] facts =
        [
            ("Phase", $"{status.Phase}{(status.IsCancellationRequested && status.Phase.IsActive() ? ", cancellation requested" : "")}"),
            ("Started", $"{Format(status.StartedAt)} UTC"),
            ("Ended", status.EndedAt is null ? null : $"{Format(status.EndedAt)} UTC"),
            ("Timeout", status.TimeoutAt is null ? null : $"{Format(status.TimeoutAt)} UTC"),
            ("View", status.View?.GetRawText()),
            ("Result", status.Result?.GetRawText()),
            ("Reason", status.Error is { } error ? $"{error.Code}: {error.Message}" : null),
            ("Replaced", status.ReplacedFailure is { } failure
                ? $"{Format(failure.Count)} failed, most recently at {Format(failure.EndedAt)} UTC with {failure.Error.Code}: "
                    + failure.Error.Message
                : null),
            ("Signals", status.UnreceivedSignals.Count == 0
                ? null
                : $"not received: {string.Join(", ", status.UnreceivedSignals.CountBy(name => name).Select(same => $"{same.Key} ({same.Value})"))}"),
            ("Check", status.UnhandledSignals.Count == 0
                ? null
                : "may be unhandled: "
                    + string.Join(", ", status.UnhandledSignals.Select(signal => $"{signal.Method} in '{signal.Receive}'"))),
        ];
        var lines = facts.Where(fact => fact.Value is not null).SelectMany(fact => LabelledText.Parts(fact.Label, fact.Value!));
        return status.Open.Count == 0 ? lines : lines.Append(Output.LineOf("")).Concat(Output.Table(
            [new("WAITING FOR"), new("KIND"), new("TARGET"), new("SINCE (UTC)"), new("STATE")],
            status.Open.Select(open => Row(open.Name, $"{open.Kind}", open.Target ?? "", Format(open.StartedAt), DescribeState(open)))));
    }

    private static string DescribeState(WorkflowOperation open)
    {
        var state = open switch
        {
            { IsRunning: true } => "running",
            { QueuedAt: { } since } => $"queued for a worker since {Format(since)}",
            { Limit: { } limit } => $"waiting for the limit '{limit}'",
            { HasEnded: true } => "ended; its outcome is kept",
            { DueAt: { } due, Kind: WorkflowOperationKind.Step } => $"next attempt at {Format(due)}",
            { DueAt: { } due, Kind: WorkflowOperationKind.Sleep, Target: not null } => $"until the target ends, or {Format(due)}",
            { DueAt: { } due } => $"until {Format(due)}",
            _ => "waiting",
        };
        state = open.DelaysRace ? $"{state}; a decided race waits for it" : state;
        state = open.Checkpoint is { } checkpoint ? $"{state}; checkpoint {Shorten(checkpoint.GetRawText())}" : state;
        return open.LastError is { } error ? $"{state}; {error.Message}" : state;
    }

    private static string DescribeOutcome(WorkflowEvent entry) => entry switch
    {
        { Error: { } error } => $"{error.Code}: {error.Message}",
        { Value: { } value, MayBeUnhandled: true } => $"may be unhandled: {value.GetRawText()}",
        { Value: { } value } => value.GetRawText(),
        { Kind: WorkflowOperationKind.Receive } or { Kind: WorkflowOperationKind.Sleep, Target: not null } => "timed out",
        { IsLate: true } => "caught up",
        _ => entry.Target ?? "",
    };

    private static ImmutableArray<OutputSpan> Row(params string[] cells) => [.. cells.Select(cell => new OutputSpan(cell))];

    private static string Format(DateTimeOffset? time) => time?.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture) ?? "";

    private static string Format(long count) => count.ToString("N0", CultureInfo.InvariantCulture);

    private static string Shorten(string? text) =>
        text is not { Length: > MaxCellChars } ? text ?? "" : $"{text.AsSpan(0, MaxCellChars - (char.IsLowSurrogate(text[MaxCellChars]) ? 1 : 0))}…";

    private static JsonNode? ToNode<T>(T value) => JsonSerializer.SerializeToNode(value, ContractJson.Options);

    private sealed record ListedInstance(
        string Key,
        WorkflowPhase Phase,
        DateTimeOffset StartedAt,
        DateTimeOffset? EndedAt,
        string? Reason,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] JsonElement? View);
}
