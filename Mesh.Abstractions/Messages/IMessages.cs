using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Mesh;

/// <summary>
/// Sends one-way messages to other keys. A typed service takes this interface in its constructor. Messages require a store.
/// </summary>
/// <remarks>
/// <para>
/// Mesh commits messages together with the request's other changes (a transactional outbox). If the method throws, no message is sent. The
/// sender does not wait for delivery, and the result of the receiving method is discarded.
/// </para>
/// <para>
/// The receiving method can run more than once, but Mesh commits its changes only once, even if nodes or connections fail. Its calls to
/// Mesh services with stored state also take effect once. Other side effects, such as a call to a payment API, can be repeated.
/// </para>
/// <para>
/// Messages from one key to another key arrive in order. If the receiving method fails, Mesh retries the message, and later messages
/// overtake it unless the service uses strict message order. By default, the tenth failure parks the message (a dead letter).
/// </para>
/// </remarks>
[SuppressMessage("Naming", "CA1716", Justification = "To is a keyword of Visual Basic only inside of statements.")]
public interface IMessages
{
    /// <summary>Returns the mailbox of a key.</summary>
    /// <typeparam name="T">The contract of the receiving service.</typeparam>
    /// <param name="key">The receiving key: 1 to 1,024 bytes of UTF-8.</param>
    /// <exception cref="ArgumentException">The interface is not a valid contract, or the key is invalid.</exception>
    IMailbox<T> To<T>(string key)
        where T : class;

    /// <summary>Returns the mailbox of the key that a reference names.</summary>
    /// <typeparam name="T">The contract of the receiving service.</typeparam>
    /// <param name="reference">The receiving service and key.</param>
    /// <exception cref="ArgumentException">The interface is not a valid contract.</exception>
    [OverloadResolutionPriority(-1)]
    IMailbox<T> To<T>(MeshRef<T> reference)
        where T : class => reference?.Service == MeshRef<T>.DefaultService
            ? To<T>(reference!.Key)
            : throw new NotSupportedException($"{GetType()} does not implement To for named services.");

    /// <summary>Enqueues a background job: a message under a new key. Jobs do not wait for each other, and have no order.</summary>
    /// <remarks>
    /// <para>
    /// The job is stored, retried and parked like any other message. Mesh does not store a cancellation token in the lambda: the job
    /// receives its own token. A job that leaves no state is forgotten when it has run.
    /// </para>
    /// <para>
    /// A send that repeats a <see cref="SendOptions.MessageId"/> gets the same IDs, and its jobs are dropped as duplicates. Mesh compares
    /// the service, the method, and the job's position among the send's jobs of that method, but not the arguments.
    /// </para>
    /// </remarks>
    /// <typeparam name="T">The contract of the service, which can be stateless or stateful.</typeparam>
    /// <param name="call">A lambda that calls exactly one method that is not read-only.</param>
    /// <returns>The job's ID, which is its key. The job's class gets the ID from <c>MeshKey</c>.</returns>
    /// <exception cref="ArgumentException">
    /// The interface is not a valid contract, the lambda does not make exactly one such call, or the arguments are too large.
    /// </exception>
    /// <exception cref="InvalidOperationException">
    /// The request has ended, its method is read-only, it sends too many messages, or the receiving service has no store.
    /// </exception>
    [OverloadResolutionPriority(1)] // an async lambda fits Func<T, Task>, too
    string Enqueue<T>(Func<T, ValueTask> call)
        where T : class => throw new NotSupportedException($"{GetType()} does not implement Enqueue.");

    /// <inheritdoc cref="Enqueue{T}(Func{T, ValueTask})"/>
    string Enqueue<T>(Func<T, Task> call)
        where T : class => Enqueue<T>(service => new ValueTask(call(service)));
}

/// <summary>Sends messages to one key.</summary>
/// <typeparam name="T">The contract of the receiving service.</typeparam>
[SuppressMessage("Naming", "CA1716", Justification = "Call is a keyword of Visual Basic only at the start of a statement.")]
public interface IMailbox<out T>
    where T : class
{
    /// <summary>Sends a method call as a message, for example <c>account => account.Deposit(100)</c>.</summary>
    /// <param name="call">
    /// A lambda that calls exactly one method that is not read-only. Mesh stores the arguments as JSON, except for a cancellation token.
    /// </param>
    /// <exception cref="ArgumentException">
    /// The lambda calls no method, several methods or a read-only method, or the arguments are too large.
    /// </exception>
    /// <exception cref="InvalidOperationException">
    /// The request has ended, its method is read-only, it sends too many messages, or the receiving service has no store.
    /// </exception>
    [OverloadResolutionPriority(1)] // an async lambda fits Func<T, Task>, too
    void Send(Func<T, ValueTask> call);

    /// <inheritdoc cref="Send(Func{T, ValueTask})"/>
    void Send(Func<T, Task> call) => Send(service => new ValueTask(call(service)));

    /// <inheritdoc cref="Send(Func{T, ValueTask})"/>
    [OverloadResolutionPriority(1)]
    void Send<TResult>(Func<T, ValueTask<TResult>> call) => Send(service => new ValueTask(call(service).AsTask()));
}
