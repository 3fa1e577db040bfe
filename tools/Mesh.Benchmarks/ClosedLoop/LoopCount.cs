namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>How many requests were answered, and how many failed.</summary>
/// <param name="Answered">Requests that ended within the window, with the payload.</param>
/// <param name="Failed">Requests that ended without the payload, also outside the window.</param>
/// <param name="Outside">Requests that ended with the payload, but before or after the window.</param>
internal readonly record struct LoopCount(long Answered, long Failed, long Outside)
{
    /// <summary>The requests that share the costs of the whole loop. The minimum is 1, because JSON cannot express infinity.</summary>
    internal long Served => Math.Max(Answered + Outside, 1);

    /// <summary>Adds one request.</summary>
    /// <param name="isAnswered">Whether the payload came back.</param>
    /// <param name="isInWindow">Whether an answer counts for the rate.</param>
    internal LoopCount With(bool isAnswered, bool isInWindow) => (isAnswered, isInWindow) switch
    {
        (true, true) => this with { Answered = Answered + 1 },
        (true, false) => this with { Outside = Outside + 1 },
        _ => this with { Failed = Failed + 1 },
    };

    public static LoopCount operator +(LoopCount left, LoopCount right) =>
        new(left.Answered + right.Answered, left.Failed + right.Failed, left.Outside + right.Outside);
}
