namespace Mesh.Workflows;

/// <summary>
/// A write-through cache of the waiters of a limit, in the order of their <see cref="SlotTicket.EntryKey"/>. It knows whole ranges of
/// keys, so that a grant seldom reads the store, and a queue of any length needs bounded memory.
/// </summary>
/// <param name="pageSize">The number of waiters that one read fetches.</param>
/// <param name="maxCached">With more waiters in memory, the cache starts empty again.</param>
internal sealed class WaiterQueue(int pageSize = 50, int maxCached = 20_000)
{
    private const int MaxRanges = 1_000;

    /// <summary>Follows every key.</summary>
    private const string End = "\u007f";

    private readonly SortedSet<string> _keys = new(StringComparer.Ordinal);
    private readonly Dictionary<string, SlotClaim> _claims = [];
    private readonly HashSet<string> _prepared = [];
    private readonly List<(string From, string To)> _known = []; // every stored key from From up to, but without, To is in the cache

    public void Add(IStateMap<string, RawJson> stored, SlotClaim claim)
    {
        var key = claim.Ticket.EntryKey;
        stored.Set(key, RawJson.FromRecord(claim));
        ClearIfFull();
        if (FindRange(key) >= 0)
        {
            Remember(key, claim);
        }
    }

    public void Remove(IStateMap<string, RawJson> stored, string key)
    {
        stored.Remove(key);
        _keys.Remove(key);
        _claims.Remove(key);
        _prepared.Remove(key);
    }

    /// <summary>Returns the first waiter whose key is not before a text; null if there is none.</summary>
    public async ValueTask<SlotClaim?> FindFirstAsync(IStateMap<string, RawJson> stored, string from)
    {
        ClearIfFull();
        while (from != End)
        {
            var index = FindRange(from);
            if (index < 0)
            {
                await LoadAsync(stored, from).ConfigureAwait(false);
                continue;
            }

            var to = _known[index].To;
            if (_keys.GetViewBetween(from, to).Min is { } first && first != to)
            {
                return _claims[first];
            }

            from = to;
        }

        return null;
    }

    /// <summary>Returns those of the first waiters from a key on that this method has not returned before.</summary>
    public async ValueTask<List<SlotClaim>> TakeUnpreparedAsync(IStateMap<string, RawJson> stored, string from, int count)
    {
        var waiters = new List<SlotClaim>();
        for (; count > 0 && await FindFirstAsync(stored, from).ConfigureAwait(false) is { } waiter; count--)
        {
            var key = waiter.Ticket.EntryKey;
            if (_prepared.Add(key))
            {
                waiters.Add(waiter);
            }

            from = $"{key} ";
        }

        return waiters;
    }

    private async ValueTask LoadAsync(IStateMap<string, RawJson> stored, string from)
    {
        var (count, last) = (0, "");
        await foreach (var (key, json) in stored.Entries(KeyRange.From(from), limit: pageSize).ConfigureAwait(false))
        {
            Remember(key, json.ToRecord<SlotClaim>());
            (count, last) = (count + 1, key);
        }

        var to = count < pageSize ? End : $"{last} "; // no key has a character before the space
        if (_known.FindIndex(range => range.To == from) is var index and >= 0)
        {
            _known[index] = (_known[index].From, to);
        }
        else
        {
            _known.Add((from, to));
        }
    }

    private int FindRange(string key) =>
        _known.FindIndex(range => string.CompareOrdinal(range.From, key) <= 0 && string.CompareOrdinal(key, range.To) < 0);

    private void Remember(string key, SlotClaim claim)
    {
        _keys.Add(key);
        _claims[key] = claim;
    }

    private void ClearIfFull()
    {
        if (_keys.Count > maxCached || _known.Count > MaxRanges)
        {
            _keys.Clear();
            _claims.Clear();
            _prepared.Clear();
            _known.Clear();
        }
    }
}
