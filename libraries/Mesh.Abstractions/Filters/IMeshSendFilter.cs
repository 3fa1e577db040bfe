namespace Mesh;

/// <summary>
/// A filter that also checks the messages, events and subscriptions that services and workflows create. Register it with
/// <c>AddFilter</c>, like any other filter.
/// </summary>
public interface IMeshSendFilter : IMeshFilter
{
    /// <summary>
    /// Runs inside <c>Send</c>, <c>Publish</c> and <c>Subscribe</c>, with the request context of the sender. To refuse the operation, throw
    /// <see cref="MeshException.Forbidden"/>. The sending method receives that exception. A sending workflow becomes blocked.
    /// </summary>
    /// <remarks>
    /// <para>
    /// For a message or an event from outside a key, a node also runs this method on delivery, unless another node has run it. A refusal
    /// then parks the message.
    /// </para>
    /// <para>
    /// A workflow's <c>WaitForEndAsync</c> is a message with the method <c>$awaitEnd</c>. The run of a schedule is a message too. For a
    /// schedule without a context, this method also runs once at startup.
    /// </para>
    /// </remarks>
    /// <param name="send">The operation.</param>
    void OnSend(MeshSend send);

    /// <summary>Returns the text with which the key of a new job begins, such as the tenant's name and a slash.</summary>
    /// <remarks>
    /// <para>
    /// Runs inside <c>Enqueue</c>, <c>EnqueueAfter</c> and <c>EnqueueAt</c>, before <see cref="OnSend"/>, and only in the process that
    /// sends. The key is the job's ID, so <see cref="OnSend"/> sees the prefix when the job is enqueued and when it is canceled.
    /// </para>
    /// <para>
    /// For <see cref="IMessages.Job"/>, the key is the chosen ID, and the method is null. A caller with an identity can use a chosen ID
    /// only if a filter implements this method. Return an empty string if all callers may share IDs.
    /// </para>
    /// <para>
    /// It also runs for each run of a schedule, with the schedule's context. If it then returns null, the prefix is
    /// <c>mesh:no-tenant/</c>.
    /// </para>
    /// </remarks>
    /// <param name="send">The job, whose key has no prefix yet.</param>
    /// <returns>The prefix, or null for none. If several filters return a prefix, the first is used.</returns>
    string? GetJobKeyPrefix(MeshSend send) => null;
}
