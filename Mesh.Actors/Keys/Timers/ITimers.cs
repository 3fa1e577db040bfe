using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Mesh;

/// <summary>Calls methods of the current key from timers in memory. A typed service takes this interface in its constructor.</summary>
/// <remarks>
/// <para>
/// A tick is an ordinary turn of the key, and commits only if it changes something. Ticks never overlap. If the key is busy, missed ticks
/// are skipped. A tick that fails is not repeated, and the timer continues.
/// </para>
/// <para>
/// Changes to timers take effect when the request succeeds. A key stays active while it has timers, but timers are not stored: they end
/// when the key leaves its node. To start them again on the next node, use <see cref="IKeyLifecycle"/> and <see cref="IKeyActivation"/>.
/// </para>
/// </remarks>
/// <typeparam name="T">The contract of the service itself.</typeparam>
[SuppressMessage("Naming", "CA1716", Justification = "Call is a keyword of Visual Basic only at the start of a statement.")]
public interface ITimers<out T>
    where T : class
{
    /// <summary>Starts a periodic timer. The first tick is one period from now.</summary>
    /// <param name="name">
    /// The name of the timer: 1 to 100 characters. It replaces an existing timer with the same name. If the period is the same, the time of
    /// the next tick does not change. A key can have 100 timers.
    /// </param>
    /// <param name="period">The time between two ticks: from 10 ms to one day.</param>
    /// <param name="call">A lambda that calls exactly one method that is not read-only.</param>
    /// <exception cref="ArgumentException">The name, the period or the lambda is invalid.</exception>
    /// <exception cref="InvalidOperationException">The request has ended, its method is read-only, or the key has too many timers.</exception>
    [OverloadResolutionPriority(1)] // an async lambda also fits Func<T, Task>
    void Every(string name, TimeSpan period, Func<T, ValueTask> call);

    /// <inheritdoc cref="Every(string, TimeSpan, Func{T, ValueTask})"/>
    void Every(string name, TimeSpan period, Func<T, Task> call) =>
        Every(name, period, service => new ValueTask(call(service)));

    /// <inheritdoc cref="Every(string, TimeSpan, Func{T, ValueTask})"/>
    [OverloadResolutionPriority(1)]
    void Every<TResult>(string name, TimeSpan period, Func<T, ValueTask<TResult>> call) =>
        Every(name, period, service => new ValueTask(call(service).AsTask()));

    /// <summary>Starts a periodic timer whose first tick is after a delay. The timer continues even if the first tick fails.</summary>
    /// <param name="name">
    /// The name of the timer: 1 to 100 characters. It replaces an existing timer with the same name. If the period is the same, the time of
    /// the next tick does not change.
    /// </param>
    /// <param name="period">The time between two ticks: from 10 ms to one day.</param>
    /// <param name="firstDelay">The time until the first tick: from zero to one day.</param>
    /// <param name="call">A lambda that calls exactly one method that is not read-only.</param>
    /// <exception cref="ArgumentException">The name, the period, the delay or the lambda is invalid.</exception>
    /// <exception cref="InvalidOperationException">The request has ended or is read-only, or the key has too many timers.</exception>
    [OverloadResolutionPriority(1)]
    void Every(string name, TimeSpan period, TimeSpan firstDelay, Func<T, ValueTask> call);

    /// <inheritdoc cref="Every(string, TimeSpan, TimeSpan, Func{T, ValueTask})"/>
    void Every(string name, TimeSpan period, TimeSpan firstDelay, Func<T, Task> call) =>
        Every(name, period, firstDelay, service => new ValueTask(call(service)));

    /// <inheritdoc cref="Every(string, TimeSpan, TimeSpan, Func{T, ValueTask})"/>
    [OverloadResolutionPriority(1)]
    void Every<TResult>(string name, TimeSpan period, TimeSpan firstDelay, Func<T, ValueTask<TResult>> call) =>
        Every(name, period, firstDelay, service => new ValueTask(call(service).AsTask()));

    /// <summary>Starts a timer that ticks once.</summary>
    /// <param name="name">The name of the timer: 1 to 100 characters. It replaces an existing timer with the same name.</param>
    /// <param name="delay">The time until the tick: from zero to one day.</param>
    /// <param name="call">A lambda that calls exactly one method that is not read-only.</param>
    /// <exception cref="ArgumentException">The name, the delay or the lambda is invalid.</exception>
    /// <exception cref="InvalidOperationException">The request has ended, its method is read-only, or the key has too many timers.</exception>
    [OverloadResolutionPriority(1)]
    void Once(string name, TimeSpan delay, Func<T, ValueTask> call);

    /// <inheritdoc cref="Once(string, TimeSpan, Func{T, ValueTask})"/>
    void Once(string name, TimeSpan delay, Func<T, Task> call) =>
        Once(name, delay, service => new ValueTask(call(service)));

    /// <inheritdoc cref="Once(string, TimeSpan, Func{T, ValueTask})"/>
    [OverloadResolutionPriority(1)]
    void Once<TResult>(string name, TimeSpan delay, Func<T, ValueTask<TResult>> call) =>
        Once(name, delay, service => new ValueTask(call(service).AsTask()));

    /// <summary>Stops a timer, if it exists. The timer does not tick after this request.</summary>
    /// <param name="name">The name of the timer.</param>
    /// <exception cref="InvalidOperationException">The request has ended, or its method is read-only.</exception>
    void Cancel(string name);
}
