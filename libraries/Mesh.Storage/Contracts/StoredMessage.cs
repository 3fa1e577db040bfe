namespace Mesh.Storage;

/// <summary>A message that waits in the mailbox of a key.</summary>
/// <param name="Seq">Its number. Of two messages from one key to another, the later one has the higher number.</param>
/// <param name="Method">The method to call.</param>
/// <param name="Body">Its arguments as JSON in UTF-8.</param>
/// <param name="Tries">How often it was tried before, as it is stored: see <see cref="MessageTries"/>.</param>
internal sealed record StoredMessage(long Seq, string Method, byte[] Body, int Tries)
{
    /// <summary>Random; null if the build that has sent it assigned none.</summary>
    public Guid? Id { get; init; }

    /// <summary>How often it was tried before.</summary>
    public MessageTries Tried => MessageTries.Of(Tries);

    /// <summary>Its identity.</summary>
    public MessageName Name => new(Seq, Id);
}

/// <summary>
/// Identifies a message, together with its receiver. The number alone may be reused for another message: after a failover, or after a
/// restore.
/// </summary>
/// <param name="Seq">Its number.</param>
/// <param name="Id">See <see cref="StoredMessage.Id"/>.</param>
internal readonly record struct MessageName(long Seq, Guid? Id);
