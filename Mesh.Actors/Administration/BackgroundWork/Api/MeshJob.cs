namespace Mesh;

/// <summary>Represents an enqueued job or the run of a schedule, at the time at which it was read.</summary>
public sealed record MeshJob
{
    /// <summary>Gets the name of the service.</summary>
    public required string Service { get; init; }

    /// <summary>Gets the job's ID, including the prefix of a send filter.</summary>
    public required string Id { get; init; }

    /// <summary>Gets the name of the method, as messages show it.</summary>
    public required string Method { get; init; }

    /// <summary>Gets the state.</summary>
    public required MeshJobState State { get; init; }

    /// <summary>Gets the number of attempts that have counted, including a running attempt.</summary>
    /// <remarks>An operator's retry resets the number. When the job has ended, the number includes the attempts before that retry.</remarks>
    public int Attempts { get; init; }

    /// <summary>Gets the time at which the job was enqueued. Null means that the time is unknown.</summary>
    public DateTimeOffset? EnqueuedAt { get; init; }

    /// <summary>Gets the time of the next attempt. The value is null unless the job is scheduled or retrying.</summary>
    public DateTimeOffset? DueAt { get; init; }

    /// <summary>Gets the start of the attempt that has succeeded, or that runs on <see cref="Node"/>. Otherwise the value is null.</summary>
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>Gets the time at which the job has ended or failed. Null means that it has not, or that the time is unknown.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>Gets the duration of the attempt that has succeeded. The value is null in all other states.</summary>
    public TimeSpan? Duration { get; init; }

    /// <summary>Gets the node that runs the job. Null means that no node has reported the job.</summary>
    public string? Node { get; init; }

    /// <summary>Gets the first 1,000 characters of the arguments as JSON. The value is null after the job has ended.</summary>
    public string? Arguments { get; init; }

    /// <summary>Gets the last error. The value is null if no attempt has failed, and after the job has ended.</summary>
    public BackgroundError? Error { get; init; }

    /// <summary>Gets a value that indicates whether a cancellation is stored but not applied yet, for example while the job is running.</summary>
    public bool IsCancellationRequested { get; init; }

    /// <summary>Gets a value that indicates whether an attempt was taken, and no node of this cluster runs it, as after a crash.</summary>
    public bool IsInterrupted { get; init; }
}
