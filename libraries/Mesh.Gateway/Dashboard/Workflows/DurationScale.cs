using Mesh.Workflows;

namespace Mesh.Gateway.Dashboard.Workflows;

/// <summary>Places the events of one page of a history on a common time axis.</summary>
internal sealed record DurationScale(DateTimeOffset From, DateTimeOffset To)
{
    /// <summary>Keeps a step of milliseconds visible beside a wait of days.</summary>
    private const double MinPercent = 2;

    public static DurationScale Create(IReadOnlyList<WorkflowEvent> events) =>
        new(events.Min(entry => entry.StartedAt ?? entry.At), events.Max(entry => entry.At));

    /// <summary>Returns the start and the width of an event's bar, in percent of the axis.</summary>
    public (double Start, double Width) Place(WorkflowEvent entry)
    {
        var start = ToPercent(entry.StartedAt ?? entry.At);
        var width = Math.Max(MinPercent, ToPercent(entry.At) - start);
        return (Math.Min(start, 100 - width), width);
    }

    private double ToPercent(DateTimeOffset time) => To > From ? Math.Clamp((time - From) / (To - From) * 100, 0, 100) : 0;
}
