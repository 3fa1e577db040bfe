using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Mesh;

/// <summary>Enqueues or cancels the background job with an ID that you have chosen.</summary>
/// <remarks>
/// The ID is taken while its job is scheduled, queued, running, retrying or failed. Mesh drops a job that is enqueued with a taken ID,
/// whatever its method, its arguments and its time are. To replace a job, call <see cref="Cancel"/> before you enqueue. With
/// <c>[MessageOptions(UniqueOnlyWhileWaiting = true)]</c> on its method, a running or failed job does not take the ID.
/// </remarks>
/// <typeparam name="T">The contract of the service, which can be stateless or stateful.</typeparam>
[SuppressMessage("Naming", "CA1716", Justification = "Call is a keyword of Visual Basic only at the start of a statement.")]
public interface IMeshJobHandle<out T>
    where T : class
{
    /// <summary>Gets the job's whole ID, which includes the prefix of a send filter.</summary>
    string Id { get; }

    /// <summary>Enqueues the job, unless its ID is taken.</summary>
    /// <param name="call">A lambda that calls exactly one method that is not read-only. Its arguments can have 64 KiB as JSON.</param>
    /// <exception cref="ArgumentException">The lambda is invalid, or the arguments are too large.</exception>
    /// <exception cref="InvalidOperationException">The request cannot send, or a job enqueues its own ID without canceling it.</exception>
    [OverloadResolutionPriority(1)] // an async lambda fits Func<T, Task>, too
    void Enqueue(Func<T, ValueTask> call);

    /// <inheritdoc cref="Enqueue(Func{T, ValueTask})"/>
    void Enqueue(Func<T, Task> call) => Enqueue(service => new ValueTask(call(service)));

    /// <summary>Enqueues the job to run after a delay, unless its ID is taken.</summary>
    /// <param name="delay">The delay, from zero to 3,650 days. It counts from this call, and not from the commit.</param>
    /// <param name="call">A lambda that calls exactly one method that is not read-only. Its arguments can have 64 KiB as JSON.</param>
    /// <inheritdoc cref="Enqueue(Func{T, ValueTask})" path="/exception"/>
    [OverloadResolutionPriority(1)]
    void EnqueueAfter(TimeSpan delay, Func<T, ValueTask> call);

    /// <inheritdoc cref="EnqueueAfter(TimeSpan, Func{T, ValueTask})"/>
    void EnqueueAfter(TimeSpan delay, Func<T, Task> call) => EnqueueAfter(delay, service => new ValueTask(call(service)));

    /// <summary>Enqueues the job to run at a given time, unless its ID is taken.</summary>
    /// <param name="dueTime">The time, at most 3,650 days from now. If the time has passed, the job is due at once.</param>
    /// <param name="call">A lambda that calls exactly one method that is not read-only. Its arguments can have 64 KiB as JSON.</param>
    /// <inheritdoc cref="Enqueue(Func{T, ValueTask})" path="/exception"/>
    [OverloadResolutionPriority(1)]
    void EnqueueAt(DateTimeOffset dueTime, Func<T, ValueTask> call);

    /// <inheritdoc cref="EnqueueAt(DateTimeOffset, Func{T, ValueTask})"/>
    void EnqueueAt(DateTimeOffset dueTime, Func<T, Task> call) => EnqueueAt(dueTime, service => new ValueTask(call(service)));

    /// <summary>Cancels the job by the rules of <see cref="IMessages.CancelJob"/>, which frees its ID.</summary>
    /// <exception cref="InvalidOperationException">The request cannot send.</exception>
    void Cancel();
}
