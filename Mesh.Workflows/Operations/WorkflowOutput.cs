using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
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
                workflows.Select(row => Row([row.Service, .. row.Counts.Select(count => count.ToString("N0", CultureInfo.InvariantCulture))]))),
        ]);

    public static Output DescribePage(string service, MeshQueryPage<WorkflowInfo> page)
    {
        var items = page.Items.Select(item => new { item.Key, item.Value.Phase, item.Value.StartedAt, item.Value.EndedAt, item.Value.Reason }).ToArray();
        var table = items.Length == 0
            ? [Output.LineOf($"No instance of {service} matches.")]
            : Output.Table(
                [new("KEY"), new("PHASE"), new("STARTED (UTC)"), new("ENDED (UTC)"), new("REASON")],
                items.Select(item => Row(item.Key, $"{item.Phase}", Format(item.StartedAt), Format(item.EndedAt), Shorten(item.Reason))));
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

    private static IEnumerable<OutputPart> DescribeParts(WorkflowStatus<JsonElement?> status)
    {
        (string Label, string? Value)[] facts =
        [
            ("Phase", $"{status.Phase}{(status.IsCancellationRequested && status.Phase.IsActive() ? ", cancellation requested" : "")}"),
            ("Started", $"{Format(status.StartedAt)} UTC"),
            ("Ended", status.EndedAt is null ? null : $"{Format(status.EndedAt)} UTC"),
            ("Result", status.Result?.GetRawText()),
            ("Reason", status.Error is { } error ? $"{error.Code}: {error.Message}" : null),
            ("Signals", status.UnreceivedSignals.Count == 0
                ? null
                : $"not received: {string.Join(", ", status.UnreceivedSignals.CountBy(name => name).Select(same => $"{same.Key} ({same.Value})"))}"),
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
            { HasEnded: true } => "ended; its outcome is kept",
            { DueAt: { } due, Kind: WorkflowOperationKind.Step } => $"next attempt at {Format(due)}",
            { DueAt: { } due } => $"until {Format(due)}",
            _ => "waiting",
        };
        return open.LastError is { } error ? $"{state}; {error.Message}" : state;
    }

    private static string DescribeOutcome(WorkflowEvent entry) => entry switch
    {
        { Error: { } error } => $"{error.Code}: {error.Message}",
        { Value: { } value } => value.GetRawText(),
        { Kind: WorkflowOperationKind.Receive } => "timed out",
        { IsLate: true } => "caught up",
        _ => entry.Target ?? "",
    };

    private static ImmutableArray<OutputSpan> Row(params string[] cells) => [.. cells.Select(cell => new OutputSpan(cell))];

    private static string Format(DateTimeOffset? time) => time?.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture) ?? "";

    private static string Shorten(string? text) =>
        text is not { Length: > MaxCellChars } ? text ?? "" : $"{text.AsSpan(0, MaxCellChars - (char.IsLowSurrogate(text[MaxCellChars]) ? 1 : 0))}…";

    private static JsonNode? ToNode<T>(T value) => JsonSerializer.SerializeToNode(value, ContractJson.Options);
}
