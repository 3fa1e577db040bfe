using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Mesh;

/// <summary>
/// Schedules method calls to the current key (reminders). A typed service takes this interface in its constructor. Reminders require a
/// store.
/// </summary>
/// <remarks>
/// <para>
/// Mesh commits reminders together with the request's other changes. A reminder normally runs within about a second of its due time, on the
/// node that owns the key at that time. If the nodes or the store are unavailable, the reminder runs when they are available again.
/// </para>
/// <para>
/// If the method fails, Mesh retries the reminder, by default until it succeeds. The method can therefore run more than once, but Mesh
/// commits its changes only once. Its calls to Mesh services with stored state also take effect once. Other side effects, such as a call to
/// a payment API, can be repeated.
/// </para>
/// </remarks>
/// <typeparam name="T">The contract of the service itself.</typeparam>
[SuppressMessage("Naming", "CA1716", Justification = "Set is a keyword of Visual Basic only inside of properties.")]
public interface IReminders<out T>
    where T : class
{
    /// <summary>The due times of the key's reminders, by name.</summary>
    /// <remarks>In the method of a recurring reminder, the reminder already has its next occurrence.</remarks>
    IReadOnlyDictionary<string, DateTimeOffset> All { get; }

    /// <summary>
    /// Sets a reminder, for example <c>Set("expiry", time, cart => cart.Expire())</c>. It replaces an existing reminder with the same name.
    /// </summary>
    /// <param name="name">The name of the reminder: 1 to 100 characters.</param>
    /// <param name="due">The time at which to call the method. If the time is in the past, the reminder is due immediately.</param>
    /// <param name="call">
    /// A lambda that calls exactly one method that is not read-only. Mesh stores the arguments as JSON, except for a cancellation token.
    /// </param>
    /// <exception cref="ArgumentException">
    /// The name is invalid, or the lambda calls no method, several methods or a read-only method.
    /// </exception>
    /// <exception cref="InvalidOperationException">The request has ended, or its method is read-only.</exception>
    [OverloadResolutionPriority(1)] // an async lambda fits Func<T, Task>, too
    void Set(string name, DateTimeOffset due, Func<T, ValueTask> call);

    /// <inheritdoc cref="Set(string, DateTimeOffset, Func{T, ValueTask})"/>
    void Set(string name, DateTimeOffset due, Func<T, Task> call) => Set(name, due, service => new ValueTask(call(service)));

    /// <inheritdoc cref="Set(string, DateTimeOffset, Func{T, ValueTask})"/>
    [OverloadResolutionPriority(1)]
    void Set<TResult>(string name, DateTimeOffset due, Func<T, ValueTask<TResult>> call) =>
        Set(name, due, service => new ValueTask(call(service).AsTask()));

    /// <inheritdoc cref="Set(string, DateTimeOffset, Func{T, ValueTask})" path="/*[not(self::param)]"/>
    /// <param name="name">The name of the reminder: 1 to 100 characters.</param>
    /// <param name="after">The delay until the method is called. It must not be negative.</param>
    /// <param name="call">
    /// A lambda that calls exactly one method that is not read-only. Mesh stores the arguments as JSON, except for a cancellation token.
    /// </param>
    [OverloadResolutionPriority(1)]
    void Set(string name, TimeSpan after, Func<T, ValueTask> call);

    /// <inheritdoc cref="Set(string, TimeSpan, Func{T, ValueTask})"/>
    void Set(string name, TimeSpan after, Func<T, Task> call) => Set(name, after, service => new ValueTask(call(service)));

    /// <inheritdoc cref="Set(string, TimeSpan, Func{T, ValueTask})"/>
    [OverloadResolutionPriority(1)]
    void Set<TResult>(string name, TimeSpan after, Func<T, ValueTask<TResult>> call) =>
        Set(name, after, service => new ValueTask(call(service).AsTask()));

    /// <summary>Sets a reminder that repeats with a fixed period. The first occurrence is one period from now.</summary>
    /// <remarks>
    /// Occurrences do not drift. If occurrences are missed, the reminder runs once and then continues with its schedule. Setting the same
    /// schedule and call again changes nothing.
    /// </remarks>
    /// <param name="name">The name of the reminder: 1 to 100 characters. It replaces an existing reminder with the same name.</param>
    /// <param name="period">The time between two occurrences: at least one second. For a shorter period, use <see cref="ITimers{T}"/>.</param>
    /// <param name="call">A lambda that calls exactly one method that is not read-only.</param>
    /// <exception cref="ArgumentException">The name, the period or the lambda is invalid.</exception>
    /// <exception cref="InvalidOperationException">The request has ended, or its method is read-only.</exception>
    [OverloadResolutionPriority(1)]
    void Every(string name, TimeSpan period, Func<T, ValueTask> call);

    /// <inheritdoc cref="Every(string, TimeSpan, Func{T, ValueTask})"/>
    void Every(string name, TimeSpan period, Func<T, Task> call) =>
        Every(name, period, service => new ValueTask(call(service)));

    /// <inheritdoc cref="Every(string, TimeSpan, Func{T, ValueTask})"/>
    [OverloadResolutionPriority(1)]
    void Every<TResult>(string name, TimeSpan period, Func<T, ValueTask<TResult>> call) =>
        Every(name, period, service => new ValueTask(call(service).AsTask()));

    /// <summary>Sets a reminder that repeats according to a cron expression.</summary>
    /// <inheritdoc cref="Every(string, TimeSpan, Func{T, ValueTask})" path="/remarks"/>
    /// <param name="name">The name of the reminder: 1 to 100 characters. It replaces an existing reminder with the same name.</param>
    /// <param name="expression">
    /// A cron expression with five fields, such as <c>0 19 * * *</c>, or with six fields that start with the second. The maximum length is
    /// 4,096 characters. Unlike in crontab, a date must match both the day of the month and the day of the week.
    /// </param>
    /// <param name="timeZone">The time zone of the expression, such as <c>Europe/Berlin</c> or <c>UTC</c>. Every node must know it.</param>
    /// <param name="call">A lambda that calls exactly one method that is not read-only.</param>
    /// <exception cref="ArgumentException">The name, the expression, the time zone or the lambda is invalid.</exception>
    /// <exception cref="InvalidOperationException">The request has ended, or its method is read-only.</exception>
    [OverloadResolutionPriority(1)]
    void Cron(string name, string expression, string timeZone, Func<T, ValueTask> call);

    /// <inheritdoc cref="Cron(string, string, string, Func{T, ValueTask})"/>
    void Cron(string name, string expression, string timeZone, Func<T, Task> call) =>
        Cron(name, expression, timeZone, service => new ValueTask(call(service)));

    /// <inheritdoc cref="Cron(string, string, string, Func{T, ValueTask})"/>
    [OverloadResolutionPriority(1)]
    void Cron<TResult>(string name, string expression, string timeZone, Func<T, ValueTask<TResult>> call) =>
        Cron(name, expression, timeZone, service => new ValueTask(call(service).AsTask()));

    /// <summary>Cancels a reminder. Returns true if a reminder with that name existed.</summary>
    /// <exception cref="InvalidOperationException">The request has ended, or its method is read-only.</exception>
    bool Cancel(string name);
}
