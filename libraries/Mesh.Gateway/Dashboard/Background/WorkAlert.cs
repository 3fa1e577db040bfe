using System.Collections.Immutable;
using Mesh.Administration;
using Mesh.Gateway.Dashboard.Views;

namespace Mesh.Gateway.Dashboard.Background;

/// <summary>What the first page says about background work. It has only names and counts, because all viewers see it. Pure.</summary>
internal sealed record WorkAlert
{
    private const int MaxRows = 6;

    /// <summary>The failed, retrying and paused rows, worst first.</summary>
    public ImmutableArray<(WorkAddress Address, BackgroundSummary Summary)> Rows { get; private init; } = [];

    /// <summary>The names of the paused schedules, which follow the other rows.</summary>
    public ImmutableArray<string> PausedSchedules { get; private init; } = [];

    /// <summary>The rows that have work, with the counts of the page "Background work".</summary>
    public IReadOnlyList<BackgroundSummary> Backlog { get; private init; } = [];

    public bool HasRows => !Rows.IsEmpty || !PausedSchedules.IsEmpty;

    /// <summary>The number of rows and paused schedules that are not shown.</summary>
    public int MoreRows { get; private init; }

    /// <summary>The sentence for the headline; null if the work needs no attention.</summary>
    private string? Sentence { get; init; }

    private Tone Tone { get; init; }

    /// <summary>A remark that does not change the headline's tone; null for none.</summary>
    private string? Remark { get; init; }

    /// <summary>Creates the alert of a node that has a store.</summary>
    public static WorkAlert Create(CountResult<BackgroundOverview> count)
    {
        const string Unknown = "Background work cannot be counted.";
        if (count.Current is not { } overview)
        {
            return count.HasFailed ? new() { Sentence = Unknown, Tone = Tone.Doubtful } : new() { Remark = "Background work is being counted." };
        }

        var rows = WorkKind.All
            .SelectMany(kind => overview.Summaries.Where(row => row.Kind == kind.Value), (kind, row) => (Address: new WorkAddress(kind, row.Name), Summary: row))
            .Where(row => Failed(row.Summary) > 0 || Retrying(row.Summary) > 0 || row.Summary.Pauses.Count > 0)
            .OrderByDescending(row => (Failed(row.Summary), row.Summary.Pauses.Count, Retrying(row.Summary)))
            .ToList();
        var hasFailed = rows.Exists(row => Failed(row.Summary) > 0);
        var isPaused = rows.Exists(row => row.Summary.Pauses.Count > 0) || overview.PausedSchedules.Count > 0;
        var isUnknown = overview.Summaries.Any(row => row.Counts[BackgroundState.Failed] is { IsCapped: true, Value: 0 });
        var (sentence, tone) = (hasFailed, isPaused) switch
        {
            (true, true) => ("Some background work has failed, and some is paused.", Tone.Doubtful),
            (true, false) => ("Some background work has failed.", Tone.Doubtful),
            (false, true) => ("Some background work is paused.", Tone.Doubtful),
            _ when isUnknown => (Unknown, Tone.Doubtful),
            _ => rows.Count > 0 ? ("Some background work is being retried.", Tone.Passing) : (null, Tone.Well),
        };
        return new()
        {
            Rows = [.. rows.Take(MaxRows)],
            PausedSchedules = [.. overview.PausedSchedules.Take(MaxRows - rows.Count)],
            MoreRows = Math.Max(0, rows.Count + overview.PausedSchedules.Count - MaxRows),
            Backlog = [.. overview.Summaries.Where(row => row.Counts.Values.Any(count => count.Value > 0))],
            Sentence = sentence,
            Tone = tone,
            Remark = overview switch
            {
                { Warnings.Count: > 0 } => "The counts of background work are incomplete. The page Background work says why.",
                _ when overview.Summaries.Any(row => row.Counts[BackgroundState.Retrying] is { IsCapped: true, Value: 0 }) =>
                    "A service has too many reminders to check them all for retries.",
                _ => null,
            },
        };

        static long Failed(BackgroundSummary row) => row.Counts[BackgroundState.Failed].Value;

        static long Retrying(BackgroundSummary row) => row.Counts[BackgroundState.Retrying].Value;
    }

    /// <summary>Adds the alert to the headline, and to the chart that would otherwise say only that no request has failed.</summary>
    public PageModel AddTo(PageModel page)
    {
        var rates = page.Charts[0];
        var summary = Sentence is null ? rates.Summary : $"{rates.Summary} {Sentence} See the top of the page.";
        return page with { Headline = AddTo(page.Headline), Charts = page.Charts.SetItem(0, rates with { Summary = summary }) };
    }

    /// <summary>A problem of the nodes stays first, because it may be the cause.</summary>
    private Headline AddTo(Headline headline)
    {
        var more = Remark is null ? headline.More : headline.More.Add(Remark);
        if (Sentence is null)
        {
            return headline with { More = more };
        }

        return headline.Tone == Tone.Well
            ? headline with { Tone = Tone, Text = $"{Sentence} {headline.Text}", More = more }
            : headline with { More = more.Add(Sentence) };
    }
}
