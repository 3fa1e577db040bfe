using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Mesh;

/// <summary>Calls to the key itself at a later time: a parameter of the constructor of a typed service whose node has a store.</summary>
/// <remarks>
/// Reminders are stored together with the request's changes. Each takes effect once, within about a second of its time, whichever node has
/// the key then. If nodes or the store are away at that time, it comes as soon as they are back.
/// </remarks>
/// <typeparam name="T">The contract of the service that takes it.</typeparam>
[SuppressMessage("Naming", "CA1716", Justification = "Set is a keyword of Visual Basic only inside of properties.")]
public interface IReminders<out T>
    where T : class
{
    /// <summary>When each reminder of the key is due, by name.</summary>
    IReadOnlyDictionary<string, DateTimeOffset> All { get; }

    /// <summary>Sets a reminder, such as <c>Set("expiry", time, cart => cart.Expire())</c>. It replaces the one of that name.</summary>
    /// <param name="name">Its name; 1 to 100 characters.</param>
    /// <param name="due">When to call. A time that is over means at once.</param>
    /// <param name="call">Calls one method, which may change state. Its arguments are stored as JSON; a cancellation token is not.</param>
    /// <exception cref="ArgumentException">The name is invalid, or it calls no method, or several, or one that only reads.</exception>
    /// <exception cref="InvalidOperationException">The request has ended, or its method only reads.</exception>
    [OverloadResolutionPriority(1)] // an async lambda fits Func<T, Task>, too
    void Set(string name, DateTimeOffset due, Func<T, ValueTask> call);

    /// <inheritdoc cref="Set(string, DateTimeOffset, Func{T, ValueTask})"/>
    void Set(string name, DateTimeOffset due, Func<T, Task> call) => Set(name, due, service => new ValueTask(call(service)));

    /// <inheritdoc cref="Set(string, DateTimeOffset, Func{T, ValueTask})"/>
    [OverloadResolutionPriority(1)]
    void Set<TResult>(string name, DateTimeOffset due, Func<T, ValueTask<TResult>> call) =>
        Set(name, due, service => new ValueTask(call(service).AsTask()));

    /// <inheritdoc cref="Set(string, DateTimeOffset, Func{T, ValueTask})"/>
    /// <param name="name">Its name; 1 to 100 characters.</param>
    /// <param name="after">How long from now; zero or more.</param>
    /// <param name="call">Calls one method, which may change state. Its arguments are stored as JSON; a cancellation token is not.</param>
    [OverloadResolutionPriority(1)]
    void Set(string name, TimeSpan after, Func<T, ValueTask> call);

    /// <inheritdoc cref="Set(string, TimeSpan, Func{T, ValueTask})"/>
    void Set(string name, TimeSpan after, Func<T, Task> call) => Set(name, after, service => new ValueTask(call(service)));

    /// <inheritdoc cref="Set(string, TimeSpan, Func{T, ValueTask})"/>
    [OverloadResolutionPriority(1)]
    void Set<TResult>(string name, TimeSpan after, Func<T, ValueTask<TResult>> call) =>
        Set(name, after, service => new ValueTask(call(service).AsTask()));

    /// <summary>Removes a reminder, and returns whether there was one of that name.</summary>
    /// <exception cref="InvalidOperationException">The request has ended, or its method only reads.</exception>
    bool Cancel(string name);
}
