namespace Mesh;

/// <summary>Lets the class of a typed service react to a message that would otherwise be parked (a dead letter). Needs a store.</summary>
/// <remarks>
/// <para>
/// The handler runs after the last attempt of a message, an event or a reminder that runs once, and for work that has reached the crash
/// limit. The handler does not run for a skipped occurrence of a recurring reminder, for a message that is forbidden, unauthenticated or
/// waiting for another version, or if the message's arguments or the key's state cannot be read.
/// </para>
/// <para>
/// The handler runs in a new service object, with the context, the due time and the timeout of the message, and with its own
/// <c>IMeshOperation.Id</c>. The incoming filters run around the handler, and see <see cref="MeshCall.IsFailureHandler"/>.
/// </para>
/// </remarks>
public interface IFailedMessageHandler
{
    /// <summary>Reacts to a message that has failed for good.</summary>
    /// <param name="failed">The message and its last error.</param>
    /// <param name="cancellationToken">Canceled at the timeout of the failed method.</param>
    /// <returns>
    /// True to commit the handler's changes together with the removal of the message. A workflow that waits for the message then gets the
    /// refusal <c>message-failed</c>. False to discard the changes and park the message.
    /// </returns>
    /// <remarks>
    /// The handler has one attempt. If it throws any exception, or its changes cannot be saved, the message is parked with both errors.
    /// The handler can still run more than once, and then repeats its side effects: after a crash, an outage of the store, a move of the key,
    /// or a full mailbox of a key that it sends to. Its changes are committed only once.
    /// </remarks>
    ValueTask<bool> TryHandleAsync(FailedMessage failed, CancellationToken cancellationToken);
}

/// <summary>Specifies why a message has failed for good.</summary>
public enum FailedMessageCause
{
    /// <summary>The message has used all attempts. Each attempt threw, or could not save its changes.</summary>
    /// <remarks>
    /// The method may still have had side effects, for example if the response of another system was lost, or if a move of the key has
    /// interrupted a run, which counts as no attempt.
    /// </remarks>
    Failed,

    /// <summary>
    /// A process has ended while it may have been running the message, so the message's side effects may have happened. The message has
    /// reached the crash limit, or its other attempts have failed.
    /// </summary>
    Crashed,

    /// <summary>The message has used all attempts, and at least one timed out. Its side effects may have happened, or may still happen.</summary>
    TimedOut,
}

/// <summary>Represents a message that has failed for good. For a unit test, use <c>FakeFailedMessage</c> of the test kit.</summary>
public sealed class FailedMessage
{
    internal FailedMessage(string method, string arguments, int attempts, string error, FailedMessageCause cause) =>
        (Method, Arguments, Attempts, Error, Cause) = (method, arguments, attempts, error, cause);

    /// <summary>Gets the C# name of the contract's method. Compare the name with <c>nameof</c>.</summary>
    public string Method { get; }

    /// <summary>Gets the method's arguments as a JSON object, with a member for each parameter.</summary>
    public string Arguments { get; }

    /// <summary>Gets the number of attempts, including the attempts that a crash has ended.</summary>
    public int Attempts { get; }

    /// <summary>Gets the last error in one line, such as the type and the message of the innermost exception.</summary>
    /// <remarks>The text can contain details that the sender of the message must not see.</remarks>
    public string Error { get; }

    /// <summary>Gets the reason why the message is not retried.</summary>
    public FailedMessageCause Cause { get; }
}
