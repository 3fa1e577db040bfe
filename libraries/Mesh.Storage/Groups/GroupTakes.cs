namespace Mesh.Storage.Groups;

/// <summary>The takes that are sent behind one attempt of a group of claims or commits.</summary>
internal sealed class GroupTakes
{
    private readonly List<MailboxTake> _takes = [];
    private HashSet<DurableKey>? _wokenKeys;

    public bool IsEmpty => _takes.Count == 0;

    /// <summary>Whether another take may be reserved. The limit bounds the time that the takes add to the group.</summary>
    public bool HasRoom => _takes.Count < GroupQueue.MaxKeys;

    /// <inheritdoc cref="CommitResult.WokenKeys"/>
    public IReadOnlySet<DurableKey>? WokenKeys => _wokenKeys;

    public void Add(MailboxTake? take)
    {
        if (take is not null)
        {
            _takes.Add(take);
        }
    }

    /// <summary>Sends the group with its takes, and ends each take, also after a failure.</summary>
    public async Task<T> RunAsync<T>(Func<IReadOnlyList<MailboxTake>, Task<(T, IReadOnlyList<IReadOnlyList<StoredMessage>>)>> send)
    {
        _takes.Sort(static (one, other) => one.Key.CompareTo(other.Key));
        IReadOnlyList<IReadOnlyList<StoredMessage>>? batches = null;
        try
        {
            (var result, batches) = await send(_takes).ConfigureAwait(false);
            return result;
        }
        finally
        {
            for (var index = 0; index < _takes.Count; index++)
            {
                var (take, batch) = (_takes[index], batches?[index] ?? []);
                if (take.WakesKey && batch.Count > 0)
                {
                    (_wokenKeys ??= []).Add(take.Key);
                }

                take.End(batch);
            }
        }
    }
}
