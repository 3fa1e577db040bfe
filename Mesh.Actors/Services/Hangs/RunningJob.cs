using System.Diagnostics.CodeAnalysis;
using Mesh.Primitives;

namespace Mesh.Services;

/// <summary>The signals that end the running attempt of a job. Thread-safe.</summary>
[SuppressMessage("Reliability", "CA1001", Justification = "The sources have no timers and no links, so there is nothing to free.")]
internal sealed class RunningJob
{
    private readonly CancellationTokenSource _canceled = new();
    private readonly CancellationTokenSource _stopping = new();
    private long _canceledAt = TimeSpan.MaxValue.Ticks;

    /// <summary>Canceled when the attempt cannot count any more, because an operator has canceled the job, or its lease is lost.</summary>
    public CancellationToken Canceled => _canceled.Token;

    /// <summary>Canceled when the job must leave this node. A job stays if only its key has moved.</summary>
    public CancellationToken Stopping => _stopping.Token;

    /// <summary>The monotonic time from which the method is overdue; <see cref="TimeSpan.MaxValue"/> unless the job is canceled.</summary>
    public TimeSpan CanceledAt => new(Volatile.Read(ref _canceledAt));

    public bool IsCanceled => CanceledAt != TimeSpan.MaxValue;

    /// <summary>Signals the method's token. A method that ignores the token is abandoned, as after its timeout.</summary>
    public void Cancel(TimeSpan now)
    {
        Interlocked.CompareExchange(ref _canceledAt, now.Ticks, TimeSpan.MaxValue.Ticks);
        WorkPool.Cancel(_canceled);
    }

    public void Stop() => WorkPool.Cancel(_stopping);
}
