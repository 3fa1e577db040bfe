namespace Mesh;

/// <summary>
/// Identifies the call, message, event, reminder or tick that a method handles. A typed service, or a scoped or transient dependency of the
/// service, takes this interface in its constructor.
/// </summary>
/// <remarks>
/// A method can run more than once for one operation, although Mesh stores its changes only once. Pass <see cref="Id"/> to other systems
/// as an idempotency key, so that they can ignore the repetition.
/// </remarks>
public interface IMeshOperation
{
    /// <summary>An ID that is the same in every attempt of the operation, on every node. It has 32 lowercase hexadecimal digits.</summary>
    /// <remarks>
    /// <para>
    /// The ID differs between keys, between the subscribers of an event, and between the occurrences of a recurring reminder.
    /// Calls with the same request ID have the same ID only if their method, their arguments and the caller's identity are also the same.
    /// </para>
    /// <para>
    /// The ID is null for a timer's tick, for a hook, and for a call that has no request ID. A call that can change a stored key has a
    /// request ID, unless the caller has turned off <see cref="RequestOptions.Idempotent"/>. To give any other call an ID, or to keep the
    /// ID when your own code repeats a call, set <see cref="RequestOptions.RequestId"/>.
    /// </para>
    /// <para>
    /// The ID stays the same when an operator retries a parked message.
    /// </para>
    /// <para>
    /// A generated ID covers only Mesh's own retries. If your code repeats a call, it must set the same request ID, or the second call
    /// is another operation. The arguments must also be the same, byte for byte, so do not pass the current time. A request ID gives
    /// the same <c>Id</c> even after Mesh has forgotten the reply, so do not use it again for a later request.
    /// </para>
    /// <para>
    /// After a restore, the messages and reminders in the backup keep their IDs. Those that are created again get new IDs.
    /// </para>
    /// </remarks>
    string? Id { get; }

    /// <summary>What has caused the method to run.</summary>
    MeshCallKind Kind { get; }

    /// <summary>
    /// The time for which a reminder, a timer's tick, a delayed message or the job of a schedule was due, even if it runs late or is retried;
    /// otherwise null.
    /// </summary>
    DateTimeOffset? DueTime { get; }
}
