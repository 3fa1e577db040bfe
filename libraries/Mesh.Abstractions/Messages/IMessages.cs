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
        where T : class;

    /// <summary>Enqueues a background job with a new ID. Jobs do not wait for each other, and have no order.</summary>
    /// <remarks>
    /// <para>
    /// The job is stored, retried and parked like a message. Mesh does not store a cancellation token in the lambda: the job
    /// receives its own token. The job's end is recorded for a day.
    /// </para>
    /// <para>
    /// A send that repeats a <see cref="SendOptions.MessageId"/> gets the same IDs for equal jobs, which are dropped as duplicates. Mesh
    /// compares the service, the method, the arguments and the caller's identity, so do not pass the current time or a new GUID.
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
        where T : class;

    /// <inheritdoc cref="Enqueue{T}(Func{T, ValueTask})"/>
    string Enqueue<T>(Func<T, Task> call)
        where T : class => Enqueue<T>(service => new ValueTask(call(service)));

    /// <summary>Enqueues a background job that runs after a delay.</summary>
    /// <remarks>The rules of <see cref="Enqueue{T}(Func{T, ValueTask})"/> apply. The job waits in the store.</remarks>
    /// <typeparam name="T">The contract of the service, which can be stateless or stateful.</typeparam>
    /// <param name="delay">The delay, from zero to 3,650 days. It counts from this call, and not from the commit.</param>
    /// <param name="call">A lambda that calls exactly one method that is not read-only.</param>
    /// <returns>The job's ID, for <see cref="CancelJob"/>.</returns>
    /// <exception cref="ArgumentException">The contract, the time or the lambda is invalid, or the arguments are too large.</exception>
    /// <exception cref="InvalidOperationException">
    /// The request has ended, its method is read-only, it sends too many messages, or the receiving service has no store.
    /// </exception>
    [OverloadResolutionPriority(1)]
    string EnqueueAfter<T>(TimeSpan delay, Func<T, ValueTask> call)
        where T : class;

    /// <inheritdoc cref="EnqueueAfter{T}(TimeSpan, Func{T, ValueTask})"/>
    string EnqueueAfter<T>(TimeSpan delay, Func<T, Task> call)
        where T : class => EnqueueAfter<T>(delay, service => new ValueTask(call(service)));

    /// <summary>Enqueues a background job that runs at a given time.</summary>
    /// <remarks>The rules of <see cref="Enqueue{T}(Func{T, ValueTask})"/> apply. The job waits in the store.</remarks>
    /// <typeparam name="T">The contract of the service, which can be stateless or stateful.</typeparam>
    /// <param name="dueTime">The time, at most 3,650 days from now. If the time has passed, the job is due at once.</param>
    /// <param name="call">A lambda that calls exactly one method that is not read-only.</param>
    /// <returns>The job's ID, for <see cref="CancelJob"/>.</returns>
    /// <exception cref="ArgumentException">The contract, the time or the lambda is invalid, or the arguments are too large.</exception>
    /// <exception cref="InvalidOperationException">
    /// The request has ended, its method is read-only, it sends too many messages, or the receiving service has no store.
    /// </exception>
    [OverloadResolutionPriority(1)]
    string EnqueueAt<T>(DateTimeOffset dueTime, Func<T, ValueTask> call)
        where T : class;

    /// <inheritdoc cref="EnqueueAt{T}(DateTimeOffset, Func{T, ValueTask})"/>
    string EnqueueAt<T>(DateTimeOffset dueTime, Func<T, Task> call)
        where T : class => EnqueueAt<T>(dueTime, service => new ValueTask(call(service)));

    /// <summary>Returns the job with an ID of your choice, such as <c>welcome/17</c>. A newer job with that ID replaces an older one.</summary>
    /// <typeparam name="T">The contract of the service, which must not be a workflow.</typeparam>
    /// <param name="id">
    /// 1 to 200 characters without control characters. It must not begin with <c>$</c>, or contain <c>mesh-job-</c>. Mesh puts the result
    /// of <see cref="IMeshSendFilter.GetJobKeyPrefix"/> in front, unless the ID already begins with that prefix.
    /// </param>
    /// <exception cref="ArgumentException">The contract or the ID is invalid.</exception>
    IMeshJobHandle<T> Job<T>(string id)
        where T : class;

    /// <summary>Cancels a job that is scheduled, queued, retrying or failed. Does nothing if the job has ended.</summary>
    /// <remarks>
    /// A cancellation wins if it is committed before an attempt is taken. A running attempt is not interrupted, but is not retried. The
    /// cancellation covers every job with this ID that was committed before it, and the successor that a running attempt enqueues. The
    /// rules of <see cref="IMailbox{T}.CancelMessage"/> for filters and authorization apply.
    /// </remarks>
    /// <typeparam name="T">The contract with which the job was enqueued.</typeparam>
    /// <param name="jobId">The result of <c>Enqueue</c>, <c>EnqueueAfter</c> or <c>EnqueueAt</c>.</param>
    /// <exception cref="ArgumentException">The interface is not a valid contract, or the value is not the ID of one of its jobs.</exception>
    /// <exception cref="InvalidOperationException">
    /// The request has ended, its method is read-only, it sends too many messages, or the receiving service has no store.
    /// </exception>
    void CancelJob<T>(string jobId)
        where T : class;
}

/// <summary>Sends messages to one key.</summary>
/// <typeparam name="T">The contract of the receiving service.</typeparam>
[SuppressMessage("Naming", "CA1716", Justification = "Call is a keyword of Visual Basic only at the start of a statement.")]
[SuppressMessage("ApiDesign", "RS0026", Justification = "The overloads differ in a required parameter.")]
public interface IMailbox<out T>
    where T : class
{
    /// <summary>Sends a method call as a message, for example <c>account => account.Deposit(100)</c>.</summary>
    /// <remarks>The method's result is discarded, but a result that exceeds <c>mesh.requests.max-payload</c> fails the message.</remarks>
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

    /// <summary>Sends a method call as a message that runs after a delay.</summary>
    /// <remarks>
    /// <para>
    /// The send is committed like any other send. When the message is due, it joins the end of the key's mailbox, and then has the retries
    /// and the order of any message. It keeps the sender's request context and trace.
    /// </para>
    /// <para>
    /// Delayed messages count toward the mailbox limit of their key.
    /// Delayed messages keep their key from expiring. <c>DeleteKey</c> cancels them, but the deletion of a workflow instance does not.
    /// </para>
    /// </remarks>
    /// <param name="delay">The delay, from zero to 3,650 days. It counts from this call, and not from the commit.</param>
    /// <param name="call">A lambda that calls exactly one method that is not read-only.</param>
    /// <param name="name">
    /// A name for <see cref="CancelMessage"/>: 1 to 100 characters that do not begin with <c>$</c>. The message replaces the key's delayed
    /// message with that name, by the rules of a cancellation. All senders share the names of a key.
    /// </param>
    /// <exception cref="ArgumentException">The delay, the lambda or the name is invalid, or the arguments are too large.</exception>
    /// <exception cref="InvalidOperationException">
    /// The request has ended, its method is read-only, it sends too many messages, or the receiving service has no store.
    /// </exception>
    [OverloadResolutionPriority(1)]
    void SendAfter(TimeSpan delay, Func<T, ValueTask> call, string? name = null);

    /// <inheritdoc cref="SendAfter(TimeSpan, Func{T, ValueTask}, string)"/>
    void SendAfter(TimeSpan delay, Func<T, Task> call, string? name = null) =>
        SendAfter(delay, service => new ValueTask(call(service)), name);

    /// <inheritdoc cref="SendAfter(TimeSpan, Func{T, ValueTask}, string)"/>
    [OverloadResolutionPriority(1)]
    void SendAfter<TResult>(TimeSpan delay, Func<T, ValueTask<TResult>> call, string? name = null) =>
        SendAfter(delay, service => new ValueTask(call(service).AsTask()), name);

    /// <summary>Sends a method call as a message that runs at a given time.</summary>
    /// <remarks>The rules of <see cref="SendAfter(TimeSpan, Func{T, ValueTask}, string)"/> apply.</remarks>
    /// <param name="dueTime">The time, at most 3,650 days from now. If the time has passed, the message is due at once.</param>
    /// <param name="call">A lambda that calls exactly one method that is not read-only.</param>
    /// <param name="name">A name by which the message can be canceled or replaced; null for none.</param>
    /// <exception cref="ArgumentException">The time, the lambda or the name is invalid, or the arguments are too large.</exception>
    /// <exception cref="InvalidOperationException">
    /// The request has ended, its method is read-only, it sends too many messages, or the receiving service has no store.
    /// </exception>
    [OverloadResolutionPriority(1)]
    void SendAt(DateTimeOffset dueTime, Func<T, ValueTask> call, string? name = null);

    /// <inheritdoc cref="SendAt(DateTimeOffset, Func{T, ValueTask}, string)"/>
    void SendAt(DateTimeOffset dueTime, Func<T, Task> call, string? name = null) =>
        SendAt(dueTime, service => new ValueTask(call(service)), name);

    /// <inheritdoc cref="SendAt(DateTimeOffset, Func{T, ValueTask}, string)"/>
    [OverloadResolutionPriority(1)]
    void SendAt<TResult>(DateTimeOffset dueTime, Func<T, ValueTask<TResult>> call, string? name = null) =>
        SendAt(dueTime, service => new ValueTask(call(service).AsTask()), name);

    /// <summary>Cancels the key's delayed message that has a name. Does nothing if there is no such message.</summary>
    /// <remarks>
    /// <para>
    /// The cancellation is committed like a send. It applies to a message that was committed before it, or sent earlier in the same
    /// transaction. If the cancellation is committed before the due time, that message never runs, even after an outage. A later
    /// cancellation removes a message that is queued, retrying or parked, but does not stop a running attempt.
    /// </para>
    /// <para>
    /// A sender outside a key must pass the <c>[Authorize]</c> attributes of the canceled call. Otherwise the cancellation is parked as
    /// forbidden. Send filters see the method <c>$undefer</c>. If a node has filters, a caller with an identity can use the names of
    /// another key only if one filter is an <see cref="IMeshSendFilter"/>.
    /// </para>
    /// </remarks>
    /// <param name="name">The name that the message was sent with.</param>
    /// <exception cref="ArgumentException">The name is invalid.</exception>
    /// <exception cref="InvalidOperationException">
    /// The request has ended, its method is read-only, it sends too many messages, or the receiving service has no store.
    /// </exception>
    void CancelMessage(string name);
}
