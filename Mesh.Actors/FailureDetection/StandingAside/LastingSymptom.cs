namespace Mesh.FailureDetection;

/// <summary>Decides when a symptom is a problem: after 2 s without a break. The problem ends after 5 s without the symptom. Pure.</summary>
/// <remarks>Like <see cref="PoolHealth"/>, it counts checks, so a pause of the whole process does not count.</remarks>
internal readonly record struct LastingSymptom
{
    private const int ChecksUntilProblem = 8;
    private const int ChecksUntilRecovered = 20;

    /// <summary>Whether the symptom has lasted, and the recovery is not complete.</summary>
    public bool IsProblem { get; private init; }

    /// <summary>Whether the symptom has lasted, and continues.</summary>
    public bool IsActive { get; private init; }

    /// <summary>How long the symptom has lasted without a break.</summary>
    public TimeSpan LastsFor => PoolHealth.CheckInterval * ChecksInRow;

    /// <summary>Whether any check of the last 5 s has found the symptom.</summary>
    public bool IsRecent => ChecksUntilForgotten > 0;

    private long ChecksInRow { get; init; }

    private int ChecksUntilForgotten { get; init; }

    /// <summary>Returns the state after one more check.</summary>
    /// <param name="hasSymptom">Whether this check has found the symptom.</param>
    /// <param name="isExcused">Whether the replica works despite the symptom, so that the 2 s begin again.</param>
    /// <param name="isConfirmed">Whether the evidence is enough for a problem. The 2 s count without it.</param>
    public LastingSymptom Check(bool hasSymptom, bool isExcused = false, bool isConfirmed = true)
    {
        var inRow = hasSymptom && !isExcused ? ChecksInRow + 1 : 0;
        var untilForgotten = hasSymptom ? ChecksUntilRecovered : Math.Max(ChecksUntilForgotten - 1, 0);
        var isActive = inRow >= ChecksUntilProblem && isConfirmed;
        return new()
        {
            ChecksInRow = inRow,
            ChecksUntilForgotten = untilForgotten,
            IsActive = isActive,
            IsProblem = isActive || (IsProblem && untilForgotten > 0),
        };
    }
}
