using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Mesh;

/// <summary>Sends messages to other keys: a parameter of the constructor of a typed service whose node has a store.</summary>
/// <remarks>
/// Messages are stored together with the request's changes: if its method throws, none leaves. Each takes effect once, whatever fails, and
/// those from one key to another one in their order. Nothing waits for them, and what their methods return is dropped.
/// </remarks>
[SuppressMessage("Naming", "CA1716", Justification = "To is a keyword of Visual Basic only inside of statements.")]
public interface IMessages
{
    /// <summary>Returns the mailbox of a key.</summary>
    /// <typeparam name="T">The contract of the key's service.</typeparam>
    /// <param name="key">1 to 1,024 bytes of UTF-8.</param>
    /// <exception cref="ArgumentException">The interface is not a contract, or the key is invalid.</exception>
    IMailbox<T> To<T>(string key)
        where T : class;
}

/// <summary>The mailbox of one key.</summary>
/// <typeparam name="T">The contract of the key's service.</typeparam>
[SuppressMessage("Naming", "CA1716", Justification = "Call is a keyword of Visual Basic only at the start of a statement.")]
public interface IMailbox<out T>
    where T : class
{
    /// <summary>Sends a call, such as <c>account => account.Deposit(100)</c>.</summary>
    /// <param name="call">Calls one method, which may change state. Its arguments are stored as JSON; a cancellation token is not.</param>
    /// <exception cref="ArgumentException">It calls no method, or several, or one that only reads.</exception>
    /// <exception cref="InvalidOperationException">The request has ended, or its method only reads.</exception>
    [OverloadResolutionPriority(1)] // an async lambda fits Func<T, Task>, too
    void Send(Func<T, ValueTask> call);

    /// <inheritdoc cref="Send(Func{T, ValueTask})"/>
    void Send(Func<T, Task> call) => Send(service => new ValueTask(call(service)));

    /// <inheritdoc cref="Send(Func{T, ValueTask})"/>
    [OverloadResolutionPriority(1)]
    void Send<TResult>(Func<T, ValueTask<TResult>> call) => Send(service => new ValueTask(call(service).AsTask()));
}
