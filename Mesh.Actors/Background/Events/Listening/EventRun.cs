using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>What a listener reads at one time: a gap, events with consecutive numbers, or a gap and then such events.</summary>
/// <param name="Missed">The gap before the events; null for none.</param>
/// <param name="Events">The events.</param>
internal readonly record struct EventRun(MissedEvents? Missed, LiveEvent[] Events)
{
    public static EventRun None { get; } = new(null, []);

    public bool IsEmpty => Missed is null && Events.Length == 0;

    /// <summary>Returns the first run of a page.</summary>
    /// <param name="last">The number of the last event that the listener has.</param>
    /// <param name="after">If there are no events: the number after which the next event will come.</param>
    /// <param name="events">The page's events by number, possibly with gaps.</param>
    public static EventRun TakeFirst(long last, long after, LiveEvent[] events)
    {
        after = events.Length > 0 ? events[0].Number - 1 : after;
        var count = 0;
        while (count < events.Length && events[count].Number == after + count + 1)
        {
            count++;
        }

        return new(after == last ? null : new() { Last = last, After = after }, count == events.Length ? events : events[..count]);
    }
}
