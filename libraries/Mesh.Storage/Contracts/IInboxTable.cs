using System.Security.Cryptography;
using System.Text;

namespace Mesh.Storage;

/// <summary>
/// The inbox: the IDs of messages that were sent from outside a key's commit. An ID outlives its messages, so a send can be repeated
/// after they were delivered. Each method runs one transaction, and does not retry.
/// </summary>
/// <exception cref="DatabaseException">Every method reports each failure with this exception.</exception>
internal interface IInboxTable
{
    /// <summary>The maximum number of IDs that one call of <see cref="RemoveExpiredAsync"/> deletes.</summary>
    const int RemovalBatch = 1_000;

    /// <summary>Counting stops at this number, so that it stays fast.</summary>
    const int MaxCounted = 100_000;

    /// <summary>Where an application's transaction inserts messages; null if the store does not support that.</summary>
    OutboxAddress? Outbox => null;

    /// <summary>
    /// Stores the messages of each item whose ID is new, and returns those IDs. For a known ID, it counts the repetition and extends the
    /// retention. That write makes a duplicate as durable as the first send.
    /// </summary>
    /// <param name="items">Items with distinct IDs.</param>
    /// <param name="now">The node's time. A database server uses its own time if that is later.</param>
    /// <exception cref="DatabaseException">With <see cref="DatabaseException.IsIdReused"/>, if a known ID had other methods. Nothing is stored.</exception>
    Task<IReadOnlySet<Guid>> SendAsync(IReadOnlyList<InboxItem> items, DateTimeOffset now);

    /// <summary>Keeps known IDs for at least a given time from now. Skips the IDs that are unknown, or that another transaction has locked.</summary>
    Task RenewAsync(Guid[] ids, TimeSpan retention, DateTimeOffset now);

    /// <summary>Deletes a batch of expired IDs. Returns whether more may remain.</summary>
    /// <param name="now">The node's time. A database server uses its own time if that is earlier.</param>
    Task<bool> RemoveExpiredAsync(DateTimeOffset now);

    /// <summary>Returns the row of an ID; null if the ID is unknown.</summary>
    Task<InboxRow?> FindAsync(Guid id);

    /// <summary>Counts the IDs, up to <see cref="MaxCounted"/>.</summary>
    Task<InboxSummary> SummarizeAsync();
}

/// <summary>The messages of one send to one receiver, or all jobs of a send without a message ID.</summary>
/// <param name="Id">See <see cref="CreateId"/>.</param>
/// <param name="Retention">The minimum time for which the ID is kept.</param>
/// <param name="Messages">At least one message, in the order of sending.</param>
internal sealed record InboxItem(Guid Id, TimeSpan Retention, IReadOnlyList<OutgoingMessage> Messages)
{
    public DurableKey Receiver => Messages[0].To;

    /// <summary>The methods of the messages, as <see cref="InboxMethods"/>; null for a random ID, which no other send can have.</summary>
    public string? Methods { get; init; }

    /// <summary>Hashes a receiver and the sender's message ID. This is a stored format. Neither part of a key can contain U+0000.</summary>
    public static Guid CreateId(in DurableKey receiver, string messageId) =>
        new(SHA256.HashData(Encoding.UTF8.GetBytes($"{receiver.Service}\0{receiver.Key}\0{messageId}")).AsSpan(0, 16), bigEndian: true);
}

/// <summary>What the inbox knows about an ID.</summary>
/// <param name="Expires">The earliest time at which the ID is deleted.</param>
/// <param name="Repeats">How many later sends with the ID were dropped.</param>
/// <param name="Methods">The <see cref="InboxItem.Methods"/> of the first send; null also if Mesh 1.x has stored the ID.</param>
internal sealed record InboxRow(DateTimeOffset Expires, long Repeats, string? Methods);

/// <summary>The size of the inbox.</summary>
/// <param name="Count">The number of IDs, up to <see cref="IInboxTable.MaxCounted"/>.</param>
/// <param name="FirstExpiry">When the first ID expires; null if there is none.</param>
internal sealed record InboxSummary(long Count, DateTimeOffset? FirstExpiry);

/// <summary>The location of the view <c>mesh_outbox</c>.</summary>
/// <param name="DatabaseId">The view refuses a row that has another value.</param>
/// <param name="Schema">The name of Mesh's schema, quoted for use in SQL.</param>
internal sealed record OutboxAddress(Guid DatabaseId, string Schema);

/// <summary>How a send ended.</summary>
/// <param name="Outcome">The outcome. It is never <see cref="CommitOutcome.ClaimLost"/>.</param>
/// <param name="Detail">A readable explanation of why the send did not succeed.</param>
internal sealed record SendResult(CommitOutcome Outcome, string? Detail = null)
{
    /// <summary>The items whose messages the last attempt has stored. The IDs of the other items were known.</summary>
    public IReadOnlyList<InboxItem> Stored { get; init; } = [];

    /// <summary>Whether the send was refused because one of its IDs is known with other methods.</summary>
    public bool IsIdReused { get; init; }
}
