using System.Collections.Immutable;

namespace Mesh.Storage.Memory;

/// <summary>The indexes of a <see cref="MemoryDatabase"/>. A query reads all keys, which is fast enough for tests.</summary>
internal sealed class MemoryIndexTables(MemoryDatabase database, Safeguards safeguards) : IIndexTables
{
    /// <inheritdoc/>
    public Task RegisterAsync(string service, IReadOnlyList<IndexDefinition> indexes, DateTimeOffset now) => database.RunAsync(tables =>
    {
        var kept = tables.Indexes
            .Select(index => index.Service == service && indexes.Contains(index.Definition) ? index with { UsedAt = now } : index)
            .Where(index => index.Service != service || now - index.UsedAt < IndexStatus.DroppedAfter)
            .ToImmutableList();
        var added = indexes
            .Where(definition => !kept.Exists(index => index.Service == service && index.Definition == definition))
            .Select((definition, number) => new MemoryIndex(tables.LastIndexId + number + 1, service, definition, now))
            .ToArray();
        return (tables with { Indexes = kept.AddRange(added), LastIndexId = tables.LastIndexId + added.Length }, true);
    });

    /// <inheritdoc/>
    public Task<IReadOnlyList<IndexStatus>> ListAsync(string? service) => database.ReadAsync<IReadOnlyList<IndexStatus>>(tables =>
        [.. tables.Indexes.Where(index => service is null || index.Service == service).Select(index => index.Status)]);

    /// <inheritdoc/>
    public Task<IReadOnlyList<IndexSource>> ReadSourcesAsync(IndexStatus index, string from, int limit) =>
        database.ReadAsync<IReadOnlyList<IndexSource>>(tables =>
        {
            var states = GetStates(tables, index.Service, new(from, null)).OrderBy(row => row.Key, TextOrder.Instance);
            var backlog = Find(tables, index.Id)?.Backlog;
            var sources = index.ScanPosition is null
                ? states.Where(row => backlog?.ContainsKey(row.Key) == true).Select(row => new IndexSource(row.Key, row.State, backlog![row.Key]))
                : states.Select(row => new IndexSource(row.Key, row.State, Mark: null));
            return [.. sources.Take(limit)];
        });

    /// <inheritdoc/>
    public Task<IReadOnlyList<IndexResult>> WriteAsync(IndexStatus index, IReadOnlyList<IndexResult> results) =>
        database.RunAsync<IReadOnlyList<IndexResult>>(tables =>
        {
            return (Change(tables, index.Id, found => results.Aggregate(found, (before, result) => before.Apply(result, IsCurrent(result.Source)))), []);

            bool IsCurrent(IndexSource source) => tables.Read(new(index.Service, source.Key))?.Stored.State is { } state
                && (!safeguards.IsOn(Safeguard.IndexComparesState) || state.AsSpan().SequenceEqual(source.State));
        });

    /// <inheritdoc/>
    public Task<bool> AdvanceAsync(IndexStatus index, string? position) => database.RunAsync(tables =>
        Find(tables, index.Id)?.ScanPosition == index.ScanPosition
            ? (Change(tables, index.Id, found => found with { ScanPosition = position }), true)
            : (tables, false));

    /// <inheritdoc/>
    public Task<bool> RemoveDroppedAsync() => Task.FromResult(false);

    /// <inheritdoc/>
    public Task<KeyPage?> QueryAsync(QueryPlan plan, int limit, int maxBytes) =>
        database.ReadAsync(tables => Run(tables, plan.Query) is { } keys ? KeyPage.Take(keys, limit, maxBytes) : null);

    /// <inheritdoc/>
    public Task<long?> CountAsync(QueryPlan plan, long limit) =>
        database.ReadAsync(tables => Run(tables, plan.Query) is { } keys ? Math.Min(keys.LongCount(), limit) : (long?)null);

    private static MemoryIndex? Find(MemoryTables tables, long id) => tables.Indexes.Find(index => index.Id == id);

    private static MemoryTables Change(MemoryTables tables, long id, Func<MemoryIndex, MemoryIndex> change) =>
        tables with { Indexes = tables.Indexes.ConvertAll(index => index.Id == id ? change(index) : index) };

    private static IEnumerable<(string Key, byte[] State)> GetStates(MemoryTables tables, string service, TextRange keys) => tables.AllRows
        .Where(row => row.Key.Service == service && row.Value.Stored.State is not null && keys.Contains(row.Key.Key))
        .Select(row => (row.Key.Key, row.Value.Stored.State!));

    private IEnumerable<FoundKey>? Run(MemoryTables tables, KeyQuery query)
    {
        var conditions = query.Conditions.Select(range => (Range: range, Index: Find(tables, range.Index))).ToArray();
        var mustBeComplete = safeguards.IsOn(Safeguard.CompleteIndexes) && !query.AllowsIncomplete;
        if (conditions.Any(condition => condition.Index is null || (mustBeComplete && !condition.Index.Status.IsComplete)))
        {
            return null;
        }

        var sortValues = query.SortIndex is { } id ? Find(tables, id)!.Values : null;
        var sign = query.IsDescending ? -1 : 1;
        var order = Comparer<QueryPosition>.Create((x, y) => sign * QueryPosition.Order.Compare(x, y));
        return GetStates(tables, query.Service, query.Keys)
            .Where(row => conditions.All(condition => condition.Index!.Values.TryGetValue(row.Key, out var value) && condition.Range.Contains(value)))
            .Select(row => new FoundKey(new(sortValues?[row.Key] ?? [], row.Key), row.State))
            .Where(key => query.After is not { } after || order.Compare(key.Position, after) > 0)
            .OrderBy(key => key.Position, order);
    }
}
