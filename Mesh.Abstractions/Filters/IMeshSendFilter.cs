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
    /// For a message or an event from outside a key, a node also runs this method on delivery, unless another node has run it. A refusal
    /// then parks the message.
    /// </remarks>
    /// <param name="send">The operation.</param>
    void OnSend(MeshSend send);
}
