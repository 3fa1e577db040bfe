namespace Mesh.Services;

/// <summary>The monotonic times of a call that has waited in a queue.</summary>
/// <param name="QueuedAt">When the call entered the queue. An earlier wait, such as one for a handover, does not count.</param>
/// <param name="LeftAt">When the call left the queue; the current time if the call still waits.</param>
/// <param name="Deadline">When the call's last caller stops waiting.</param>
internal readonly record struct QueueWait(TimeSpan QueuedAt, TimeSpan LeftAt, TimeSpan Deadline)
{
    /// <summary>The time that the call had for waiting and running.</summary>
    public TimeSpan Budget => Deadline - QueuedAt;

    public TimeSpan TenthOfBudget => new(Budget.Ticks / 10);

    public TimeSpan Waited => LeftAt - QueuedAt;

    public TimeSpan TimeLeft => Deadline - LeftAt;

    /// <summary>Whether the call has waited for more than half of its time.</summary>
    public bool IsLate => Waited > TimeLeft;
}
