namespace Mesh;

/// <summary>Tells a listener that the next event does not follow its last one. The listener should load its state again.</summary>
public sealed record MissedEvents
{
    /// <summary>The number of the last event that the listener has.</summary>
    public required long Last { get; init; }

    /// <summary>
    /// The number after which the events continue. If it is less than <see cref="Last"/>, the numbers of the topic's key have started again.
    /// </summary>
    public required long After { get; init; }
}
