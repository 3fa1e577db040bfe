using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>Lets the method of a message change the answer to the sender, or give the answer in a later commit.</summary>
/// <remarks>What the method sets has no effect if the call fails or is refused.</remarks>
internal sealed class DeferredAnswer(ReplyAddress address)
{
    public ReplyAddress Address => address;

    /// <summary>Whether the method has taken over the duty to answer.</summary>
    public bool IsTaken { get; set; }

    /// <summary>The JSON that the sender gets instead of the method's result.</summary>
    public byte[]? Result { get; set; }

    /// <summary>Returns the answer for the commit that consumes the message; null if the method answers later.</summary>
    public OutgoingMessage? CreateMessage(in Reply reply)
    {
        if (reply.Reason != Reason.None)
        {
            return address.CreateAnswer(reply);
        }

        if (IsTaken)
        {
            return null;
        }

        return Result is null ? address.CreateAnswer(reply) : address.CreateResult(Result);
    }
}
