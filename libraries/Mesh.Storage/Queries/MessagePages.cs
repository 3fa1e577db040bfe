namespace Mesh.Storage.Queries;

/// <summary>Lists messages in pages. A page continues after the last place of the previous page, and is empty only at the end.</summary>
/// <remarks>
/// No index orders the parked or postponed messages of a key by number. A page therefore also reads the places of those messages for its
/// first and its last key, which the limit of a mailbox bounds.
/// </remarks>
internal sealed class MessagePages(IWorkTables tables, string service, int limit)
{
    public async Task<IReadOnlyList<MessagePlace>> ListReadyAsync(TextRange keys, MessagePlace? after)
    {
        var places = await tables.FindReadyAsync(service, after?.Key ?? keys.From, after?.Number ?? 0, limit).ConfigureAwait(false);
        return [.. places.TakeWhile(place => keys.Contains(place.Key))];
    }

    public async Task<IReadOnlyList<MessagePlace>> ListParkedAsync(TextRange keys, MessagePlace? after)
    {
        var from = after is null ? keys.From : TextRange.GetSuccessor(after.Key);
        var places = await ListAsync(after, () => tables.FindParkedAsync(service, from, limit)).ConfigureAwait(false);
        return [.. places.TakeWhile(place => keys.Contains(place.Key))];
    }

    public Task<IReadOnlyList<MessagePlace>> ListLeasedAsync(MessagePlace? after) => tables.FindLeasedAsync(service, after?.Number ?? 0, limit);

    /// <summary>Lists the postponed messages between two times, both included, of one key or of all keys.</summary>
    public async Task<IReadOnlyList<MessagePlace>> ListPostponedAsync(
        string? key, DateTimeOffset from, DateTimeOffset until, MessagePlace? after)
    {
        if (key is null)
        {
            var start = after is { Due: { } due } ? new DuePlace(due, TextRange.GetSuccessor(after.Key)) : new(from, "");
            return await ListAsync(after, () => tables.FindPostponedAsync(service, start, until, limit)).ConfigureAwait(false);
        }

        var places = await tables.FindSetAsideAsync(new(service, key)).ConfigureAwait(false);
        var matches = places.Where(place => place.Due >= from && place.Due <= until && place.Number > (after?.Number ?? 0));
        return [.. matches.OrderBy(place => place.Number).Take(limit)];
    }

    private static bool AreTied(MessagePlace first, MessagePlace second) => first.Key == second.Key && first.Due == second.Due;

    private async Task<List<MessagePlace>> ListAsync(MessagePlace? after, Func<Task<IReadOnlyList<MessagePlace>>> findNext)
    {
        var places = new List<MessagePlace>();
        if (after is not null)
        {
            places.AddRange((await FindTiedAsync(after).ConfigureAwait(false)).Where(place => place.Number > after.Number));
        }

        if (places.Count < limit)
        {
            var next = await findNext().ConfigureAwait(false);
            places.AddRange(next);
            if (next.Count == limit && await FindTiedAsync(next[^1]).ConfigureAwait(false) is { Count: > 0 } tied)
            {
                places.RemoveAll(place => AreTied(place, tied[0]));
                places.AddRange(tied);
            }
        }

        return [.. places.GroupBy(place => (place.Due, place.Key)).SelectMany(tied => tied.OrderBy(place => place.Number)).Take(limit)];
    }

    private async Task<List<MessagePlace>> FindTiedAsync(MessagePlace place) =>
        [.. (await tables.FindSetAsideAsync(new(service, place.Key)).ConfigureAwait(false)).Where(other => AreTied(other, place))];
}
