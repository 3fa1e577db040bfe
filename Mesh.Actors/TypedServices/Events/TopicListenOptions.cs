namespace Mesh;

/// <summary>Where a listener begins, and what it does when it has missed events.</summary>
public sealed record TopicListenOptions
{
    /// <summary>The number of the last event that the listener has; 0 for none, or null for the events from now on.</summary>
    public long? After { get; init; }

    /// <summary>
    /// Called when events cannot be delivered because the key's node does not have them any more, even if no further event follows. The
    /// enumeration waits for the callback, and ends with its exception.
    /// </summary>
    public Func<MissedEvents, ValueTask>? OnMissed { get; init; }
}
