namespace Mesh.Storage;

/// <summary>A message that waits in the mailbox of a key.</summary>
/// <param name="Seq">
/// The sequence number. Of two messages with the same sender and receiver, the later message has the higher number.
/// </param>
/// <param name="Method">The method to call.</param>
/// <param name="Body">The method's arguments as JSON in UTF-8.</param>
/// <param name="Tries">The earlier attempts, in the stored form of <see cref="MessageTries"/>.</param>
internal sealed record StoredMessage(long Seq, string Method, byte[] Body, int Tries)
{
    /// <summary>A random id; null if the sending node did not assign one.</summary>
    public Guid? Id { get; init; }

    /// <summary>The earlier attempts.</summary>
    public MessageTries Tried => MessageTries.Of(Tries);

    /// <summary>Identifies the message within its mailbox.</summary>
    public MessageName Name => new(Seq, Id);
}

/// <summary>
/// Identifies a message, together with its receiver. The number alone is not enough, because the database can reuse a number after a
/// failover or a restore.
/// </summary>
/// <param name="Seq">The sequence number.</param>
/// <param name="Id">See <see cref="StoredMessage.Id"/>.</param>
internal readonly record struct MessageName(long Seq, Guid? Id);
