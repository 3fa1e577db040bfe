using Mesh.Telemetry;

namespace Mesh;

/// <summary>A pause of background work. It applies to the whole cluster.</summary>
public sealed record BackgroundPause
{
    /// <summary>The work that does not begin.</summary>
    public required PauseTarget Target { get; init; }

    /// <summary>When the pause was requested.</summary>
    public required DateTimeOffset Since { get; init; }

    /// <summary>When the pause ends by itself; null if it lasts until the target is resumed.</summary>
    public DateTimeOffset? Until { get; init; }

    /// <summary>The operator or the node that has requested the pause.</summary>
    public required string By { get; init; }

    /// <summary>The reason that was given; null for none.</summary>
    public string? Reason { get; init; }

    /// <summary>The words that follow "paused until".</summary>
    internal string EndText => Until is { } until ? UtcText.Iso(until) : "it is resumed";

    internal bool IsInForce(DateTimeOffset now) => Until is null || Until > now;
}
