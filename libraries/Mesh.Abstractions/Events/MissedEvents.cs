namespace Mesh;

/// <summary>Describes a gap in the events that a listener receives. After a gap, the listener should reload its state.</summary>
public sealed record MissedEvents
{
    /// <summary>The number of the last event that the listener has received.</summary>
    public required long Last { get; init; }

    /// <summary>
    /// The number after which the events continue. If it is less than <see cref="Last"/>, the numbers of the topic key have restarted.
    /// If it equals <see cref="Last"/>, the numbers may have restarted before the listener resumed.
    /// </summary>
    public required long After { get; init; }
}
