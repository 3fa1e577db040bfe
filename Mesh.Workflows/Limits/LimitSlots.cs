namespace Mesh.Workflows;

/// <summary>The holders and the waiters of one limit in memory. It is a live object, so it never differs from the store.</summary>
internal sealed class LimitSlots
{
    /// <summary>After a partition's key, it follows all entry keys of that partition.</summary>
    private const char PartitionEnd = '~';

    private readonly Dictionary<string, SlotClaim> _holders = [];
    private readonly Dictionary<string, int> _holdersByPartition = [];

    public WaiterQueue Waiters { get; } = new();

    public IReadOnlyDictionary<string, SlotClaim> Holders => _holders;

    public static async ValueTask<LimitSlots> LoadAsync(IStateMap<string, RawJson> holders)
    {
        var slots = new LimitSlots();
        await foreach (var json in holders.Values(limit: int.MaxValue).ConfigureAwait(false))
        {
            slots.Remember(json.ToRecord<SlotClaim>());
        }

        return slots;
    }

    public void SetHolder(IStateMap<string, RawJson> stored, SlotClaim holder)
    {
        stored.Set(holder.Ticket.EntryKey, RawJson.FromRecord(holder));
        Remember(holder);
    }

    /// <summary>Returns null if the ticket holds no slot.</summary>
    public SlotClaim? RemoveHolder(IStateMap<string, RawJson> stored, SlotTicket ticket)
    {
        if (!_holders.Remove(ticket.EntryKey, out var holder))
        {
            return null;
        }

        stored.Remove(ticket.EntryKey);
        var partition = ticket.PartitionKey;
        if (--_holdersByPartition[partition] == 0)
        {
            _holdersByPartition.Remove(partition);
        }

        return holder;
    }

    /// <summary>Returns the first waiter of the next partition that has a free slot (round robin); null if there is none.</summary>
    /// <param name="stored">The waiters.</param>
    /// <param name="lastPartition">See <see cref="LimitState.LastPartition"/>.</param>
    /// <param name="maxPerPartition">See <see cref="LimitOptions.ConcurrencyPerPartition"/>.</param>
    public async ValueTask<SlotClaim?> FindNextAsync(IStateMap<string, RawJson> stored, string lastPartition, int? maxPerPartition)
    {
        return await FindAsync(lastPartition + PartitionEnd).ConfigureAwait(false) ?? await FindAsync("").ConfigureAwait(false);

        async ValueTask<SlotClaim?> FindAsync(string from)
        {
            while (await Waiters.FindFirstAsync(stored, from).ConfigureAwait(false) is { } waiter)
            {
                var partition = waiter.Ticket.PartitionKey;
                if (maxPerPartition is null || _holdersByPartition.GetValueOrDefault(partition) < maxPerPartition)
                {
                    return waiter;
                }

                from = partition + PartitionEnd;
            }

            return null;
        }
    }

    private void Remember(SlotClaim holder)
    {
        var (key, partition) = (holder.Ticket.EntryKey, holder.Ticket.PartitionKey);
        if (!_holders.ContainsKey(key))
        {
            _holdersByPartition[partition] = _holdersByPartition.GetValueOrDefault(partition) + 1;
        }

        _holders[key] = holder;
    }
}
