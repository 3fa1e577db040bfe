namespace Mesh.FailureDetection;

/// <summary>The recent checks of this node's connection to the database. Pure.</summary>
/// <param name="State">Whether the database answers at all.</param>
internal readonly record struct StoreCheckFacts(StoreCheckState State)
{
    private static readonly TimeSpan MaxQuickCheck = TimeSpan.FromMilliseconds(250);

    /// <summary>How long the running check has taken so far; zero if no check is running.</summary>
    public TimeSpan Running { get; init; }

    /// <summary>How long the last check took; zero if it failed.</summary>
    public TimeSpan Last { get; init; }

    /// <summary>The same for the check before the last.</summary>
    public TimeSpan BeforeLast { get; init; }

    /// <inheritdoc cref="LocalHealth.Level"/>
    public int Doubt { get; init; }

    /// <summary>Whether the database answers in half of the time that is slow. The gap keeps equally slow replicas from looking different.</summary>
    public bool IsQuick => Running <= MaxQuickCheck && Last <= MaxQuickCheck;

    public bool IsSlow => Running > SlowAfter || Last > SlowAfter;

    /// <summary>Whether two checks in a row are slow. A single check can be slow because its own connection has a fault.</summary>
    public bool IsSlowAgain => Last > SlowAfter && (Running > SlowAfter || BeforeLast > SlowAfter);

    /// <summary>Half a second, and longer while this node lacks processor time, because a check also waits for threads.</summary>
    private TimeSpan SlowAfter => MaxQuickCheck * (Math.Max(Doubt, 1) + 1);
}
