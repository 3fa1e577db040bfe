namespace Mesh.Workflows;

/// <summary>The holders and the waiters of one limit in memory. It is a live object, so it never differs from the store.</summary>
internal sealed class LimitSlots
{
    /// <summary>After a partition's key, it follows all entry keys of that partition.</summary>
    private const char PartitionEnd = '~';

    /// <summary>A search that passes more full partitions lists the others, so that later searches pass none.</summary>
    private const int MaxSkipped = 32;

    /// <summary>With more candidates, most partitions are not full, so a search passes few.</summary>
    private const int MaxCandidates = 2 * LimitSettings.MaxConcurrency;

    private readonly Dictionary<string, SlotClaim> _holders = [];
    private readonly Dictionary<string, int> _holdersByPartition = [];
    private SortedSet<string>? _candidates; // if not null, it includes every partition that has a waiter and a free slot
    private int? _maxPerPartition; // the setting for which the candidates were listed
    private string[] _pausedNames = [];
    private HashSet<string> _paused = []; // the keys of those partitions, which count as full

    public WaiterQueue Waiters { get; init; } = new();

    public IReadOnlyDictionary<string, SlotClaim> Holders => _holders;

    /// <summary>The workflows that no node has offered since a check of their holders. Their waiters get no slots.</summary>
    public HashSet<string> MissingServices { get; } = [];

    public static async ValueTask<LimitSlots> LoadAsync(IStateMap<string, RawJson> holders)
    {
        var slots = new LimitSlots();
        await foreach (var json in holders.Values(limit: int.MaxValue).ConfigureAwait(false))
        {
            slots.Remember(json.ToRecord<SlotClaim>());
        }

        return slots;
    }

    /// <summary>Sets the partitions that get no slots.</summary>
    public void SetPaused(string[] partitions)
    {
        if (!partitions.AsSpan().SequenceEqual(_pausedNames))
        {
            (_pausedNames, _candidates) = (partitions, null);
            _paused = [.. partitions.Select(SlotTicket.GetPartitionKey)];
        }
    }

    public void AddWaiter(IStateMap<string, RawJson> stored, SlotClaim waiter)
    {
        Waiters.Add(stored, waiter);
        _candidates?.Add(waiter.Ticket.PartitionKey);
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

        _candidates?.Add(partition);
        return holder;
    }

    /// <summary>Returns the first waiter of the next partition that has a free slot (round robin); null if there is none.</summary>
    /// <param name="stored">The waiters.</param>
    /// <param name="lastPartition">See <see cref="LimitState.LastPartition"/>.</param>
    /// <param name="maxPerPartition">See <see cref="LimitOptions.ConcurrencyPerPartition"/>.</param>
    public async ValueTask<SlotClaim?> FindNextAsync(IStateMap<string, RawJson> stored, string lastPartition, int? maxPerPartition)
    {
        if (maxPerPartition != _maxPerPartition || _candidates?.Count > MaxCandidates)
        {
            (_candidates, _maxPerPartition) = (null, maxPerPartition);
        }

        if (_candidates is not null)
        {
            return await FindCandidateAsync(stored, lastPartition, _candidates).ConfigureAwait(false);
        }

        var (waiter, skipped) = await SkipFullAsync(stored, lastPartition + PartitionEnd).ConfigureAwait(false);
        if (waiter is null)
        {
            (waiter, var skippedAtStart) = await SkipFullAsync(stored, "").ConfigureAwait(false);
            skipped += skippedAtStart;
        }

        if (skipped > MaxSkipped)
        {
            _candidates = await ListCandidatesAsync(stored).ConfigureAwait(false);
        }

        return waiter;
    }

    private bool IsFull(string partition) => _holdersByPartition.GetValueOrDefault(partition) >= _maxPerPartition || _paused.Contains(partition);

    /// <summary>Returns the first waiter from a key on whose partition is not full, and the number of full partitions before it.</summary>
    private async ValueTask<(SlotClaim? Waiter, int Skipped)> SkipFullAsync(IStateMap<string, RawJson> stored, string from)
    {
        for (var skipped = 0; ; skipped++)
        {
            var waiter = await Waiters.FindFirstAsync(stored, from).ConfigureAwait(false);
            if (waiter is null || !IsFull(waiter.Ticket.PartitionKey))
            {
                return (waiter, skipped);
            }

            from = waiter.Ticket.PartitionKey + PartitionEnd;
        }
    }

    /// <summary>Returns null if there are too many.</summary>
    private async ValueTask<SortedSet<string>?> ListCandidatesAsync(IStateMap<string, RawJson> stored)
    {
        var (candidates, from) = (new SortedSet<string>(StringComparer.Ordinal), "");
        while (candidates.Count <= MaxCandidates)
        {
            if ((await SkipFullAsync(stored, from).ConfigureAwait(false)).Waiter is not { } waiter)
            {
                return candidates;
            }

            candidates.Add(waiter.Ticket.PartitionKey);
            from = waiter.Ticket.PartitionKey + PartitionEnd;
        }

        return null;
    }

    private async ValueTask<SlotClaim?> FindCandidateAsync(
        IStateMap<string, RawJson> stored, string lastPartition, SortedSet<string> candidates)
    {
        while ((candidates.GetViewBetween(lastPartition + PartitionEnd, $"{PartitionEnd}").Min ?? candidates.Min) is { } partition)
        {
            var waiter = IsFull(partition) ? null : await Waiters.FindFirstAsync(stored, partition).ConfigureAwait(false);
            if (waiter?.Ticket.PartitionKey == partition)
            {
                return waiter;
            }

            candidates.Remove(partition);
        }

        return null;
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
