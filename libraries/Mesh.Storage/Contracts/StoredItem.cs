namespace Mesh.Storage;

/// <summary>An item of an export: a key's row, a message to the key, an entry of one of its collections, or an ID of the inbox.</summary>
/// <param name="Key">The key.</param>
internal abstract record StoredItem(DurableKey Key)
{
    /// <summary>The SQL condition that matches all items.</summary>
    public const string All = "true";

    /// <summary>
    /// The stored replies whose <see cref="StoredReply.Origin"/> is this message or one of this key's reminders; null if there are none.
    /// The value is a JSON array in UTF-8, which only the databases write and read.
    /// </summary>
    public byte[]? Answers { get; init; }

    /// <summary>The size of the item's JSON.</summary>
    public abstract int Bytes { get; }
}

/// <summary>A key's row.</summary>
/// <param name="Key">The key.</param>
/// <param name="Stored">The contents of the row.</param>
internal sealed record KeyItem(DurableKey Key, StoredState Stored) : StoredItem(Key)
{
    /// <inheritdoc/>
    public override int Bytes => (Stored.State?.Length ?? 0) + (Stored.Reminders?.Length ?? 0);
}

/// <summary>An entry of a key's collection.</summary>
/// <param name="Key">The collection's owner.</param>
/// <param name="Collection">The collection's name.</param>
/// <param name="Entry">The entry.</param>
internal sealed record EntryItem(DurableKey Key, string Collection, StoredEntry Entry) : StoredItem(Key)
{
    /// <inheritdoc/>
    public override int Bytes => Entry.Value.Length;

    /// <summary>Returns the query of an export, for both databases.</summary>
    /// <param name="filter">A condition for a service or a key, or <see cref="StoredItem.All"/>.</param>
    public static string Query(string filter) => $"""
        select service, key, name, entry, value from mesh_collection c join mesh_entry e on e.collection = c.id
         where {filter} order by service, key, name, entry
        """;
}

/// <summary>A message that has not been processed successfully yet.</summary>
/// <param name="Key">The key that receives the message.</param>
/// <param name="Message">The message.</param>
internal sealed record MessageItem(DurableKey Key, StoredMessage Message) : StoredItem(Key)
{
    /// <inheritdoc/>
    public override int Bytes => Message.Body.Length + (Message.Envelope?.Length ?? 0) + (Message.Error?.Length ?? 0);

    /// <summary>Returns the query of an export, for both databases.</summary>
    /// <param name="columns">The columns to select from <c>mesh_message m</c>.</param>
    /// <param name="filter">A condition for a service or a key, or <see cref="StoredItem.All"/>.</param>
    /// <param name="most">The maximum number of messages.</param>
    public static string Query(string columns, string filter, long most) => filter == All
        ? $"select {columns} from mesh_message m order by seq limit {most}"
        : $"{RowSql.SelectAll(columns, filter, "mesh_message m")} order by seq limit {most}";
}

/// <summary>Announces that the messages of an export include a deletion of the key. It is not part of an export's file.</summary>
/// <param name="Key">The key.</param>
internal sealed record DeletionNotice(DurableKey Key) : StoredItem(Key)
{
    /// <inheritdoc/>
    public override int Bytes => 0;

    /// <inheritdoc cref="EntryItem.Query"/>
    public static string Query(string filter) =>
        $"select distinct service, key from ({RowSql.SelectAll("service, key", $"{filter} and {RowSql.IsKeyDeletion}")}) as deletions";
}

/// <summary>An ID of the inbox. The ID is a hash that does not show its receiver, so the item's key is empty.</summary>
/// <param name="Id">See <see cref="InboxItem.CreateId"/>.</param>
/// <param name="Row">What the inbox knows about the ID.</param>
internal sealed record InboxIdItem(Guid Id, InboxRow Row) : StoredItem(new DurableKey("", ""))
{
    /// <summary>The query of an export, for both databases.</summary>
    public const string Query = "select id, expires, repeats, methods from mesh_inbox order by id";

    /// <inheritdoc/>
    public override int Bytes => Row.Methods?.Length ?? 0;
}

/// <summary>How an import treats existing keys.</summary>
internal enum ImportMode
{
    /// <summary>Refuses the whole import if one of its keys already has data.</summary>
    Add,

    /// <summary>Replaces the data of the imported keys, including their messages.</summary>
    Replace,

    /// <summary>Refuses the whole import if the store is not empty.</summary>
    IntoEmpty,
}
