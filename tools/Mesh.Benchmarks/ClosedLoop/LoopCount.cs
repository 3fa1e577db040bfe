namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>How many requests were answered, and how many failed.</summary>
/// <param name="Answered">Requests that ended within the window, with the payload.</param>
/// <param name="Failed">Requests that ended without the payload, also after the window.</param>
internal readonly record struct LoopCount(long Answered, long Failed)
{
    /// <summary>Adds one request.</summary>
    /// <param name="isAnswered">Whether the payload came back.</param>
    /// <param name="late">Whether the window was over. An answer then does not count for the rate.</param>
    internal LoopCount With(bool isAnswered, bool late) =>
        isAnswered ? this with { Answered = Answered + (late ? 0 : 1) } : this with { Failed = Failed + 1 };

    public static LoopCount operator +(LoopCount left, LoopCount right) =>
        new(left.Answered + right.Answered, left.Failed + right.Failed);
}
