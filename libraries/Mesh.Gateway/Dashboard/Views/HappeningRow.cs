using System.Collections.Immutable;
using Mesh.Administration;

namespace Mesh.Gateway.Dashboard.Views;

/// <summary>An event of the timeline.</summary>
/// <param name="Id">Identifies the event.</param>
/// <param name="At">When it happened, in UTC.</param>
/// <param name="Time">The same time, as it is shown.</param>
/// <param name="Kind">Its kind, in words.</param>
/// <param name="Tone">Its severity.</param>
/// <param name="Subject">What it is about.</param>
/// <param name="Text">Its description.</param>
/// <param name="By">The nodes that reported it; empty for none.</param>
public sealed record HappeningRow(
    long Id, string At, string Time, string Kind, Tone Tone, string Subject, string Text, string By)
{
    /// <summary>Maximum number of events shown.</summary>
    internal const int MaxRows = 50;

    internal static ImmutableArray<HappeningRow> Of(ClusterSnapshot snapshot) => [.. snapshot.Happenings.Take(MaxRows).Select(Of)];

    private static HappeningRow Of(NodeEvent one)
    {
        var (word, tone) = InWords(one.Kind);
        return new(
            one.Id,
            one.At.ToUniversalTime().ToString("u"),
            Figures.Clock(one.At),
            word,
            tone,
            one.Subject,
            one.Text,
            one.By.Length is 0 ? "" : $"reported by {Figures.Names([.. one.By])}");
    }

    private static (string Word, Tone Tone) InWords(NodeEventKind kind) => kind switch
    {
        NodeEventKind.Suspect => ("suspect", Tone.Doubtful),
        NodeEventKind.Well => ("healthy again", Tone.Well),
        NodeEventKind.Unreachable => ("unreachable", Tone.Bad),
        NodeEventKind.Reachable => ("reachable again", Tone.Well),
        NodeEventKind.Up => ("up", Tone.Well),
        NodeEventKind.Leaving => ("leaving", Tone.Passing),
        NodeEventKind.Downed => ("marked down", Tone.Bad),
        NodeEventKind.Removed => ("removed", Tone.Passing),
        NodeEventKind.RingChanged => ("ring changed", Tone.Passing),
        NodeEventKind.Drain => ("draining", Tone.Passing),
        NodeEventKind.Starved => ("starved", Tone.Doubtful),
        NodeEventKind.Calm => ("recovered", Tone.Well),
        NodeEventKind.LeaseLost => ("lease lost", Tone.Bad),
        NodeEventKind.LeaseHeld => ("lease restored", Tone.Well),
        NodeEventKind.Alarm => ("alarm", Tone.Bad),
        NodeEventKind.AlarmOver => ("alarm resolved", Tone.Well),
        _ => ("event", Tone.Passing),
    };
}
