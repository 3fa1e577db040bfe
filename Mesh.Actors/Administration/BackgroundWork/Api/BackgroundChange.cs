namespace Mesh;

/// <summary>The result of a pause, a resume or a change of a limit. The change is stored, even if nodes have not confirmed it.</summary>
public sealed record BackgroundChange
{
    /// <summary>False if there was nothing to change, for example because the target was already paused for long enough.</summary>
    public bool IsChanged { get; init; }

    /// <summary>The pause that the target has afterward; null if it has none.</summary>
    public BackgroundPause? Pause { get; init; }

    /// <summary>The nodes on which the change has taken effect.</summary>
    public IReadOnlyList<string> ConfirmedNodes { get; init; } = [];

    /// <summary>The nodes that have not confirmed within two seconds. Each node also reads the store once a second.</summary>
    public IReadOnlyList<string> UnconfirmedNodes { get; init; } = [];

    /// <summary>The number of the target's keys or steps that still ran on the confirmed nodes. A partition counts its whole limit.</summary>
    public int Running { get; init; }

    /// <summary>Consequences that an operator should know of, such as a workflow's timeout that continues during the pause.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];
}
