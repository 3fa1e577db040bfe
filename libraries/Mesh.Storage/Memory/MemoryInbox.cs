namespace Mesh.Storage.Memory;

/// <summary>The inbox of a <see cref="MemoryDatabase"/>.</summary>
internal sealed class MemoryInbox(MemoryDatabase database) : IInboxTable
{
    /// <inheritdoc/>
    public Task<IReadOnlySet<Guid>> SendAsync(IReadOnlyList<InboxItem> items, DateTimeOffset now) =>
        database.RunAsync<IReadOnlySet<Guid>>(tables =>
        {
            var stored = new HashSet<Guid>();
            foreach (var item in items)
            {
                var row = new InboxRow(now + item.Retention, Repeats: 0, item.Methods);
                if (tables.Inbox.TryGetValue(item.Id, out var known))
                {
                    if (InboxMethods.HasOtherMethod(item.Methods, known.Methods))
                    {
                        throw InboxMethods.CreateRefusal();
                    }

                    row = new(known.Expires > row.Expires ? known.Expires : row.Expires, known.Repeats + 1, known.Methods);
                }
                else
                {
                    tables = item.Messages.Aggregate(tables, (before, message) => before.Send(message));
                    stored.Add(item.Id);
                }

                tables = tables with { Inbox = tables.Inbox.SetItem(item.Id, row) };
            }

            return (tables, stored);
        });

    /// <inheritdoc/>
    public Task RenewAsync(Guid[] ids, TimeSpan retention, DateTimeOffset now) => database.RunAsync(tables =>
    {
        foreach (var id in ids)
        {
            if (tables.Inbox.TryGetValue(id, out var row) && row.Expires < now + retention)
            {
                tables = tables with { Inbox = tables.Inbox.SetItem(id, row with { Expires = now + retention }) };
            }
        }

        return (tables, true);
    });

    /// <inheritdoc/>
    public Task<bool> RemoveExpiredAsync(DateTimeOffset now) => database.RunAsync(tables =>
    {
        Guid[] expired = [.. tables.Inbox.Where(row => row.Value.Expires <= now).Select(row => row.Key).Take(IInboxTable.RemovalBatch)];
        var after = expired.Length == 0 ? tables : tables with { Inbox = tables.Inbox.RemoveRange(expired) };
        return (after, expired.Length == IInboxTable.RemovalBatch);
    });

    /// <inheritdoc/>
    public Task<InboxRow?> FindAsync(Guid id) => database.ReadAsync(tables => tables.Inbox.TryGetValue(id, out var row) ? row : null);

    /// <inheritdoc/>
    public Task<InboxSummary> SummarizeAsync() => database.ReadAsync(tables => new InboxSummary(
        Math.Min(tables.Inbox.Count, IInboxTable.MaxCounted), tables.Inbox.Values.Min(row => (DateTimeOffset?)row.Expires)));
}
