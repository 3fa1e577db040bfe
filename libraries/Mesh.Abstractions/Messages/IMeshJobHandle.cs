using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Mesh;

/// <summary>Enqueues or cancels the background job with an ID that you have chosen.</summary>
/// <remarks>
/// A job that is not running gives way to the newest job with its ID, whatever their methods and arguments are. The new job runs no later
/// than a waiting job was due, so call <see cref="Cancel"/> first to postpone a job. A running attempt finishes before the new job
/// begins, and is not retried.
/// </remarks>
/// <typeparam name="T">The contract of the service, which can be stateless or stateful.</typeparam>
[SuppressMessage("Naming", "CA1716", Justification = "Call is a keyword of Visual Basic only at the start of a statement.")]
public interface IMeshJobHandle<out T>
    where T : class
{
    /// <summary>Gets the job's whole ID, which includes the prefix of a send filter.</summary>
    string Id { get; }

    /// <summary>Enqueues the job, in place of a waiting or failed job with its ID.</summary>
    /// <param name="call">A lambda that calls exactly one method that is not read-only.</param>
    /// <exception cref="ArgumentException">The lambda is invalid, or the arguments are too large.</exception>
    /// <exception cref="InvalidOperationException">The request cannot send.</exception>
    [OverloadResolutionPriority(1)] // an async lambda fits Func<T, Task>, too
    void Enqueue(Func<T, ValueTask> call);

    /// <inheritdoc cref="Enqueue(Func{T, ValueTask})"/>
    void Enqueue(Func<T, Task> call) => Enqueue(service => new ValueTask(call(service)));

    /// <summary>Enqueues the job to run after a delay, in place of a waiting or failed job with its ID.</summary>
    /// <param name="delay">The delay, from zero to 3,650 days. It counts from this call, and not from the commit.</param>
    /// <param name="call">A lambda that calls exactly one method that is not read-only.</param>
    /// <inheritdoc cref="Enqueue(Func{T, ValueTask})" path="/exception"/>
    [OverloadResolutionPriority(1)]
    void EnqueueAfter(TimeSpan delay, Func<T, ValueTask> call);

    /// <inheritdoc cref="EnqueueAfter(TimeSpan, Func{T, ValueTask})"/>
    void EnqueueAfter(TimeSpan delay, Func<T, Task> call) => EnqueueAfter(delay, service => new ValueTask(call(service)));

    /// <summary>Enqueues the job to run at a given time, in place of a waiting or failed job with its ID.</summary>
    /// <param name="dueTime">The time, at most 3,650 days from now. If the time has passed, the job is due at once.</param>
    /// <param name="call">A lambda that calls exactly one method that is not read-only.</param>
    /// <inheritdoc cref="Enqueue(Func{T, ValueTask})" path="/exception"/>
    [OverloadResolutionPriority(1)]
    void EnqueueAt(DateTimeOffset dueTime, Func<T, ValueTask> call);

    /// <inheritdoc cref="EnqueueAt(DateTimeOffset, Func{T, ValueTask})"/>
    void EnqueueAt(DateTimeOffset dueTime, Func<T, Task> call) => EnqueueAt(dueTime, service => new ValueTask(call(service)));

    /// <summary>Cancels the job by the rules of <see cref="IMessages.CancelJob"/>.</summary>
    /// <exception cref="InvalidOperationException">The request cannot send.</exception>
    void Cancel();
}
