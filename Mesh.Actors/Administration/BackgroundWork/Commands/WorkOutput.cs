using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Mesh.Inspection;
using Mesh.Primitives;
using Mesh.TypedServices;

namespace Mesh.Administration;

/// <summary>Formats counts, lists and errors of background work, as text and as JSON.</summary>
internal static class WorkOutput
{
    private const int MaxGroups = 50;

    private static readonly BackgroundState[] States = Enum.GetValues<BackgroundState>();

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        Encoder = ContractJson.Options.Encoder,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.KebabCaseLower) },
    };

    public static JsonNode ToNode<T>(T value) => JsonSerializer.SerializeToNode(value, Json)!;

    public static Output Describe(BackgroundOverview overview)
    {
        var documents = overview.Summaries.Select(summary => new
        {
            summary.Name,
            summary.Kind,
            summary.Counts,
            OldestWaitSeconds = (long)summary.OldestWait.TotalSeconds,
            summary.IsPaused,
        });
        var table = Output.Table(
            [
                new("NAME"),
                new("KIND"),
                .. States.Select(state => new OutputColumn($"{state}".ToUpperInvariant(), ToTheRight: true)),
                new("OLDEST WAIT", ToTheRight: true),
                new(""),
            ],
            overview.Summaries.Select(CreateRow));
        return new(
            ToNode(new { Summaries = documents, overview.Warnings }),
            [.. overview.Summaries.Count == 0 ? [Output.LineOf("No service has background work.")] : table, .. Warn(overview.Warnings)]);
    }

    /// <summary>The last document has the token and the warnings, if there are any.</summary>
    public static IEnumerable<Output> Describe(BackgroundPage page, bool hasDetails)
    {
        foreach (var item in page.Items)
        {
            yield return new(ToNode(item), hasDetails ? [.. DescribeDetails(item)] : []);
        }

        var table = Output.Table(
            [new("ID"), new("KEY"), new("METHOD"), new("SINCE (UTC)"), new("NOTE")],
            page.Items.Select(item => (ImmutableArray<OutputSpan>)[item.Id, item.Key, item.Method ?? "", Format(item.Since), Note(item)]));
        if (page.Items.Count == 0 || !hasDetails)
        {
            yield return new(null, page.Items.Count == 0 ? [Output.LineOf("No item matches.")] : [.. table]);
        }

        string[] more = page.ContinuationToken is { } token ? [$"There may be more items. Continue with --after={token}"] : [];
        if (more.Length + page.Warnings.Count > 0)
        {
            yield return new(ToNode(new { page.ContinuationToken, page.Warnings }), [.. Warn(more.Concat(page.Warnings))]);
        }
    }

    public static Output Describe(BackgroundErrors errors)
    {
        var groups = errors.Groups.Take(MaxGroups).Select(group => new { group.Name, group.Count, Example = group.Example.Id }).ToList();
        var table = Output.Table(
            [new("COUNT", ToTheRight: true), new("EXAMPLE"), new("GROUP")],
            groups.Select(group => (ImmutableArray<OutputSpan>)[Format(group.Count), group.Example, group.Name]));
        string?[] warnings =
        [
            errors.IsCapped ? $"Only the first {Format(BackgroundReader.MaxRead)} items were read." : null,
            errors.Groups.Count > MaxGroups ? $"Only the largest {MaxGroups} of {Format(errors.Groups.Count)} groups are shown." : null,
        ];
        return new(
            ToNode(new { Groups = groups, GroupCount = errors.Groups.Count, errors.IsCapped }),
            [.. groups.Count == 0 ? [Output.LineOf("No item matches.")] : table, .. Warn(warnings.OfType<string>())]);
    }

    public static Output Describe(MeshJob job)
    {
        var interrupted = job.IsInterrupted ? ", interrupted" : "";
        var cancellation = job.IsCancellationRequested ? ", cancellation requested" : "";
        (string Label, string? Value)[] facts =
        [
            ("Method", $"{job.Service}.{job.Method}"),
            ("ID", job.Id),
            ("State", EnumNames.Of(job.State) + interrupted + cancellation),
            ("Attempts", Format(job.Attempts)),
            ("Enqueued (UTC)", Format(job.EnqueuedAt)),
            ("Due (UTC)", Format(job.DueAt)),
            ("Started (UTC)", Format(job.StartedAt)),
            ("Ended (UTC)", Format(job.EndedAt)),
            ("Duration", job.Duration is { } duration ? $"{Format((long)duration.TotalMilliseconds)} ms" : null),
            ("Node", job.Node),
            ("Arguments", job.Arguments),
            ("Error", job.Error?.Summary),
        ];
        var lines = facts.Where(fact => !string.IsNullOrEmpty(fact.Value)).Select(fact => $"{fact.Label,-16}{fact.Value}")
            .Concat(job.Error?.Details.Split('\n') ?? []);
        return new(ToNode(job), [.. lines.Select(line => Output.LineOf(line))]);
    }

    public static string Format(long count) => count.ToString("N0", CultureInfo.InvariantCulture);

    private static string Format(DateTimeOffset? time) => time is { } known ? StoredKeyOutput.TimeOf(known) : "";

    private static IEnumerable<OutputPart> Warn(IEnumerable<string> warnings) =>
        warnings.Select(warning => Output.LineOf(new OutputSpan(warning, Tone.Doubtful)));

    private static ImmutableArray<OutputSpan> CreateRow(BackgroundSummary summary) =>
    [
        summary.Name,
        EnumNames.Of(summary.Kind),
        .. States.Select(state => CreateCell(state, summary.Counts[state])),
        summary.OldestWait == TimeSpan.Zero ? "" : $"{Format((long)summary.OldestWait.TotalSeconds)} s",
        new(summary.IsPaused ? "paused" : summary.Pauses.Count > 0 ? "partly paused" : "", Tone.Doubtful),
    ];

    private static OutputSpan CreateCell(BackgroundState state, BackgroundCount count) => new(
        Format(count.Value) + (count.IsCapped ? "+" : ""),
        (state, count.Value) switch
        {
            (BackgroundState.Failed, > 0) => Tone.Bad,
            (BackgroundState.Retrying, > 0) => Tone.Doubtful,
            _ => Tone.Plain,
        });

    private static string Note(BackgroundItem item)
    {
        string?[] parts =
        [
            item.Node is null ? null : $"on {item.Node}",
            item.WaitsFor is null ? null : $"waits for {item.WaitsFor}",
            item.IsBlocked ? "blocked" : null,
            item.FailedAttempts == 0 ? null : $"attempt {item.FailedAttempts} failed",
            item.DueAt is null ? null : $"due at {Format(item.DueAt)}",
            item.Error?.Summary,
        ];
        return string.Join("; ", parts.OfType<string>());
    }

    private static IEnumerable<OutputPart> DescribeDetails(BackgroundItem item) =>
    [
        Output.LineOf(new OutputSpan(item.Id, Tone.Strong), $"  {item.Service}/{item.Key}  {item.Method} {item.Arguments}".TrimEnd()),
        Output.LineOf($"  {(item.Since is null ? "" : $"since {Format(item.Since)}; ")}{Note(item)}"),
        .. (item.Error?.Details.Split('\n') ?? []).Select(line => Output.LineOf($"  {line}")),
        Output.LineOf(""),
    ];
}
