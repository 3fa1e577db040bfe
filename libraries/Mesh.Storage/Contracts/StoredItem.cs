namespace Mesh.Storage;

/// <summary>One of the things that a store holds of a key: its row, a message to it, or an entry of one of its collections.</summary>
/// <param name="Key">The key.</param>
internal abstract record StoredItem(DurableKey Key)
{
    /// <summary>The SQL condition that matches all items.</summary>
    public const string All = "true";

    /// <summary>
    /// The stored replies to the calls of the message, or of the key's reminders: see <see cref="StoredReply.Origin"/>. A JSON array in
    /// UTF-8, which the databases write and read; null for none.
    /// </summary>
    public byte[]? Answers { get; init; }

    /// <summary>The size of its JSON.</summary>
    public abstract int Bytes { get; }
}

/// <summary>A key's row.</summary>
/// <param name="Key">The key.</param>
/// <param name="Stored">What it holds.</param>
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

/// <summary>A message to a key that has not taken effect.</summary>
/// <param name="Key">To whom.</param>
/// <param name="Message">The message.</param>
/// <param name="Due">When it is tried again; null if it waits for its turn, or is parked.</param>
/// <param name="IsParked">Whether it was given up, and waits for an operator.</param>
internal sealed record MessageItem(DurableKey Key, StoredMessage Message, DateTimeOffset? Due, bool IsParked) : StoredItem(Key)
{
    /// <inheritdoc/>
    public override int Bytes => Message.Body.Length;

    /// <summary>The query of an export, for both databases.</summary>
    /// <param name="columns">What to read of <c>mesh_message m</c>.</param>
    /// <param name="filter">A condition for a service or a key, or <see cref="StoredItem.All"/>.</param>
    /// <param name="most">The most messages.</param>
    public static string Query(string columns, string filter, long most) => filter == All
        ? $"select {columns} from mesh_message m order by seq limit {most}"
        : $"""
          select {columns} from mesh_message m where {filter} and not parked
          union all select {columns} from mesh_message m where {filter} and parked order by seq limit {most}
          """; // there is an index for each
}

/// <summary>What an import does with keys that are there.</summary>
internal enum ImportMode
{
    /// <summary>Refuses all items if one of their keys holds something.</summary>
    Add,

    /// <summary>Replaces what the keys hold, their messages included.</summary>
    Replace,

    /// <summary>Refuses all items if the store holds anything.</summary>
    IntoEmpty,
}

/// <summary>Work that waits in a store.</summary>
/// <param name="Service">Whose.</param>
/// <param name="Waiting">Messages that wait for their turn, or for their next try; counted up to 10,000 of each.</param>
/// <param name="Parked">Messages that were given up, up to 10,000.</param>
/// <param name="Late">Keys whose reminder should have come 10 s ago or earlier, up to 10,000.</param>
internal sealed record Backlog(string Service, long Waiting, long Parked, long Late)
{
    /// <summary>Reminders come within a second of their time while all is well.</summary>
    public static readonly TimeSpan LateAfter = TimeSpan.FromSeconds(10);

    private const int Most = 10_000;

    /// <summary>
    /// The query for both databases. It finds the services by their indexes, and reads a bounded number of rows of each, so that one
    /// service's backlog hides none of another.
    /// </summary>
    /// <param name="late">The parameter with the time before which reminders are late.</param>
    /// <param name="earliest">The parameter with <see cref="KeyWake.Earliest"/>.</param>
    public static string Count(string late, string earliest) => $"""
        with recursive
          {Services("waiting", "mesh_message", "not parked", "key")},
          {Services("aside", "mesh_message", "parked", "key")},
          {Services("reminded", "mesh_state", "wake is not null", "wake")}
        select service,
          {Rows("mesh_message", "not parked")} + {Rows("mesh_message", "parked and due is not null")},
          {Rows("mesh_message", "parked and due is null")},
          {Rows("mesh_state", $"wake between {earliest} and {late}")}
          from (select service from waiting union select service from aside union select service from reminded) as s
         where service is not null order by service
        """;

    private static string Services(string name, string table, string condition, string next) => $"""
        {name}(service) as (
            select (select service from {table} where {condition} order by service, {next} limit 1)
            union all
            select (select service from {table} where {condition} and service > {name}.service order by service, {next} limit 1)
              from {name} where service is not null)
        """;

    private static string Rows(string table, string condition) =>
        $"(select count(*) from (select 1 from {table} where service = s.service and {condition} limit {Most}) as few)";
}
