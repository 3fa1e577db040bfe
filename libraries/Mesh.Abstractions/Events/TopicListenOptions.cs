namespace Mesh;

/// <summary>Options for a listener: its starting position, and callbacks for its start and for missed events.</summary>
public sealed record TopicListenOptions
{
    /// <summary>
    /// The number of the last event that the listener has received. Use 0 to start with the oldest available event, or null to receive only
    /// new events.
    /// </summary>
    /// <remarks>
    /// <para>
    /// If topic keys expire or have no store, a number does not identify an event. A number above 0 then always causes a call of
    /// <see cref="OnMissed"/>.
    /// </para>
    /// <para>
    /// Numbers are also used again after you restore a backup, or delete the state of a topic key. Mesh reports that gap only while the
    /// key's number is below the listener's. After such an operation, make listeners reload their state.
    /// </para>
    /// </remarks>
    public long? After { get; init; }

    /// <summary>
    /// A callback that runs once in each enumeration, when listening has begun. Each event that is published from then on is received,
    /// or is reported to <see cref="OnMissed"/>. Use the callback to load the current state, or to start the work that publishes. The
    /// enumeration waits for the callback. If the callback throws, the enumeration ends with that exception.
    /// </summary>
    public Func<ValueTask>? OnListening { get; init; }

    /// <summary>
    /// A callback that runs when events cannot be delivered because the topic key's node no longer has them, even if no further event
    /// follows. The enumeration waits for the callback. If the callback throws, the enumeration ends with that exception.
    /// </summary>
    public Func<MissedEvents, ValueTask>? OnMissed { get; init; }
}
