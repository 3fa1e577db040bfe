using System.Text.Json.Serialization;
using Mesh;

namespace Chat;

[MeshService("conversation")]
public interface IConversation
{
    /// <summary>Stores a question, and starts the reply. Returns the number that the reply will have.</summary>
    ValueTask<long> Ask(string question);

    /// <summary>Returns the text of a message; null if the message is not stored yet.</summary>
    [ReadOnly]
    ValueTask<string?> GetText(long number);

    [MeshInternal]
    ValueTask WriteReply(long number, CancellationToken cancellationToken = default);
}

/// <summary>The events of one conversation. They share a topic, so a listener receives them in order.</summary>
[JsonDerivedType(typeof(TokenWritten), "token")]
[JsonDerivedType(typeof(ReplyStored), "stored")]
public abstract record ReplyProgress(long Reply);

/// <summary>A piece of a reply. An offset of 0 starts the reply, or starts it again after a failure.</summary>
public sealed record TokenWritten(long Reply, int Offset, string Text) : ReplyProgress(Reply);

public sealed record ReplyStored(long Reply) : ReplyProgress(Reply);
