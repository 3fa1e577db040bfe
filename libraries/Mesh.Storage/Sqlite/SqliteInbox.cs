namespace Mesh.Storage.Sqlite;

/// <summary>The inbox in SQLite.</summary>
/// <param name="writer">The session for writes.</param>
/// <param name="reader">The session for reads.</param>
/// <param name="waitsForDisk">Decides whether a send waits for the disk, by the same rule as a commit.</param>
internal sealed class SqliteInbox(SqliteSession writer, SqliteSession reader, Func<bool> waitsForDisk) : IInboxTable
{
    /// <summary>Takes no write lock if nothing is missing. <c>expires</c> is in milliseconds since 1970.</summary>
    public const string CreateIfMissing = """
        create table if not exists mesh_inbox (
          id blob primary key, expires integer not null, repeats integer not null default 0, methods text) without rowid;
        create index if not exists mesh_inbox_expires on mesh_inbox (expires);
        """;

    private const string Note = """
        insert into mesh_inbox (id, expires, methods) values ($0, $1, $2)
            on conflict (id) do update set expires = max(expires, excluded.expires), repeats = repeats + 1
        returning repeats, methods
        """;

    private const string Renew = "update mesh_inbox set expires = max(expires, $1) where id = $0";

    private const string RemoveExpired =
        "delete from mesh_inbox where id in (select id from mesh_inbox where expires <= $0 order by expires limit $1)";

    /// <inheritdoc/>
    public Task<IReadOnlySet<Guid>> SendAsync(IReadOnlyList<InboxItem> items, DateTimeOffset now) =>
        writer.WriteAsync<IReadOnlySet<Guid>>(waitsForDisk(), session =>
        {
            var stored = new HashSet<Guid>();
            foreach (var item in items)
            {
                var expires = (now + item.Retention).ToUnixTimeMilliseconds();
                var (repeats, known) = session.All(
                    Note, row => (row.GetInt64(0), row.IsDBNull(1) ? null : row.GetString(1)), SqliteReplies.Bytes(item.Id), expires, item.Methods)[0];
                if (InboxMethods.HasOtherMethod(item.Methods, known))
                {
                    throw InboxMethods.CreateRefusal();
                }

                if (repeats == 0)
                {
                    SqliteMailboxes.Add(session, item.Messages);
                    stored.Add(item.Id);
                }
            }

            return stored;
        });

    /// <inheritdoc/>
    public Task RenewAsync(Guid[] ids, TimeSpan retention, DateTimeOffset now) => writer.WriteAsync(
        waitsForDisk(), session => ids.Sum(id => session.Execute(Renew, SqliteReplies.Bytes(id), (now + retention).ToUnixTimeMilliseconds())));

    /// <inheritdoc/>
    public Task<bool> RemoveExpiredAsync(DateTimeOffset now) => writer.WriteAsync(
        isDurable: false,
        session => session.Execute(RemoveExpired, now.ToUnixTimeMilliseconds(), IInboxTable.RemovalBatch) == IInboxTable.RemovalBatch);

    /// <inheritdoc/>
    public Task<InboxRow?> FindAsync(Guid id) => reader.RunAsync(session => session.First(
        "select expires, repeats, methods from mesh_inbox where id = $0",
        row => new InboxRow(DateTimeOffset.FromUnixTimeMilliseconds(row.GetInt64(0)), row.GetInt64(1), row.IsDBNull(2) ? null : row.GetString(2)),
        SqliteReplies.Bytes(id)));

    /// <inheritdoc/>
    public Task<InboxSummary> SummarizeAsync() => reader.RunAsync(session => session.First(
        "select (select count(*) from (select 1 from mesh_inbox limit $0)), (select min(expires) from mesh_inbox)",
        row => new InboxSummary(row.GetInt64(0), row.IsDBNull(1) ? null : DateTimeOffset.FromUnixTimeMilliseconds(row.GetInt64(1))),
        IInboxTable.MaxCounted)!);
}
