namespace Mesh.Benchmarks.Jobs;

/// <summary>The conditions of a measurement.</summary>
/// <param name="LatencyMilliseconds">The time that is added to each answer of PostgreSQL.</param>
/// <param name="JobMilliseconds">How long each job takes.</param>
internal sealed record JobLoad(int LatencyMilliseconds, int JobMilliseconds)
{
    public override string ToString() =>
        $"{LatencyMilliseconds} ms, {(JobMilliseconds == 0 ? "empty jobs" : $"jobs of {JobMilliseconds} ms")}";
}

/// <summary>One round of one contender.</summary>
/// <param name="Contender">The contender's name.</param>
/// <param name="Load">The conditions.</param>
/// <param name="Count">The number of jobs.</param>
/// <param name="Results">What the contender's process has measured.</param>
internal sealed record JobSample(string Contender, JobLoad Load, int Count, JobResults Results)
{
    /// <summary>The processor time of the contender's process for each job.</summary>
    public required double NodeMicroseconds { get; init; }

    /// <summary>The processor time of PostgreSQL for each job.</summary>
    public required double DatabaseMicroseconds { get; init; }

    /// <summary>The average number of processors that all other processes used, including the idle contenders.</summary>
    public required double OtherProcessors { get; init; }

    public double PerSecond => Count / Results.Seconds;

    public double EnqueuedPerSecond => Count / Results.EnqueuedSeconds;

    /// <summary>Returns null if each job ran once and was deleted, and the limit held; otherwise a description.</summary>
    public string? FindFault() => Results is { Repeats: 0, MaxRunning: <= IJobNode.Workers, Deletion: null or { Undeleted: 0 } }
        ? null
        : $"{Contender}, {Load}: {Results.Repeats:N0} runs were repeats, up to {Results.MaxRunning} jobs ran at a time,"
            + $" and {Results.Deletion?.Undeleted ?? 0:N0} jobs were not deleted in time";
}
