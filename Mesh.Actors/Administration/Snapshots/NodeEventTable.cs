using System.Collections.Immutable;

namespace Mesh.Administration;

/// <summary>Merges the events that several nodes report. Not thread-safe.</summary>
/// <remarks>
/// Reports with the same kind, subject and occurrence are one event, however late a node makes its report. That event ends when a node
/// reports its opposite, such as the recovery of a suspect, or reports it for a second time.
/// </remarks>
internal sealed class NodeEventTable
{
    /// <summary>Most events kept: the newest.</summary>
    public const int Kept = 200;

    private readonly List<Report> _new = [];
    private List<Report> _reports = [];
    private ImmutableArray<NodeEvent> _all = [];
    private long _lastId;

    /// <summary>Adds one node's report of an event.</summary>
    /// <param name="by">The node.</param>
    /// <param name="at">When it occurred, by this node's wall clock.</param>
    /// <param name="observed">What the node has observed.</param>
    public void Add(string by, DateTimeOffset at, ObservedEvent observed) => _new.Add(new(by, at, observed));

    /// <summary>
    /// Returns all events that are kept, newest first. New ones get their ids here, in the order in which they occurred.
    /// </summary>
    public ImmutableArray<NodeEvent> All()
    {
        if (_new.Count > 0)
        {
            _reports.AddRange(_new.OrderBy(report => report.At).Select(report => report with { Id = ++_lastId }));
            _new.Clear();
            var events = Merge(_reports).TakeLast(Kept).ToList();
            _reports = [.. events.SelectMany(reports => reports.Values)];
            _all = [.. events.Select(CreateEvent).Reverse()];
        }

        return _all;
    }

    /// <summary>Returns the reports of each event by node, oldest event first.</summary>
    private static List<Dictionary<string, Report>> Merge(List<Report> reports)
    {
        var events = new List<Dictionary<string, Report>>();
        var open = new Dictionary<(NodeEventKind?, string, string), Dictionary<string, Report>>();
        foreach (var report in reports.OrderBy(report => (report.At, report.Id)))
        {
            var (kind, subject, _, occurrence) = report.Event;
            open.Remove((FindOpposite(kind), subject, occurrence));
            if (!open.TryGetValue((kind, subject, occurrence), out var same) || !same.TryAdd(report.By, report))
            {
                events.Add(open[(kind, subject, occurrence)] = new() { [report.By] = report });
            }
        }

        return events;
    }

    private static NodeEventKind? FindOpposite(NodeEventKind kind) => kind switch
    {
        NodeEventKind.Suspect => NodeEventKind.Well,
        NodeEventKind.Well => NodeEventKind.Suspect,
        NodeEventKind.Unreachable => NodeEventKind.Reachable,
        NodeEventKind.Reachable => NodeEventKind.Unreachable,
        NodeEventKind.Alarm => NodeEventKind.AlarmOver,
        NodeEventKind.AlarmOver => NodeEventKind.Alarm,
        _ => null,
    };

    /// <summary>The report that arrived first gives the event its ID and its text, so that a later report changes neither.</summary>
    private static NodeEvent CreateEvent(Dictionary<string, Report> reports)
    {
        var (first, at) = (reports.Values.MinBy(report => report.Id)!, reports.Values.Min(report => report.At));
        return new(first.Id, at, first.Event.Kind, first.Event.Subject, [.. reports.Keys.Order(StringComparer.Ordinal)], first.Event.Text);
    }

    private sealed record Report(string By, DateTimeOffset At, ObservedEvent Event, long Id = 0);
}
