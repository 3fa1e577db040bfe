namespace Mesh.Storage.Groups;

/// <summary>Decides what shares the next transaction. Not thread-safe.</summary>
/// <remarks>
/// Two groups that lock the same rows in different orders would wait for each other: so each group is sorted, and has a key once.
/// </remarks>
internal sealed class GroupQueue
{
    /// <summary>The most keys of a group.</summary>
    public const int MaxKeys = 64;

    /// <summary>The most bytes of a group; a larger entry goes alone.</summary>
    public const int MaxBytes = 256 * 1024;

    private readonly LinkedList<GroupEntry> _waiting = [];
    private readonly HashSet<DurableKey> _keys = [];

    /// <summary>How many wait.</summary>
    public int Count => _waiting.Count;

    /// <summary>Adds an entry behind all others.</summary>
    public void Add(GroupEntry entry) => _waiting.AddLast(entry.Place);

    /// <summary>Puts an entry back whose transaction failed, before all others.</summary>
    public void Return(GroupEntry entry) => _waiting.AddFirst(entry.Place);

    /// <summary>Removes an entry, and returns whether it was waiting.</summary>
    public bool Remove(GroupEntry entry)
    {
        if (entry.Place.List is null)
        {
            return false;
        }

        _waiting.Remove(entry.Place);
        return true;
    }

    /// <summary>Takes the next group, sorted by key; it is empty if nothing waits.</summary>
    public List<GroupEntry> Take()
    {
        var group = new List<GroupEntry>(Math.Min(_waiting.Count, MaxKeys));
        var bytes = 0L;
        for (var node = _waiting.First; node is not null && group.Count < MaxKeys;)
        {
            var (entry, next) = (node.Value, node.Next);
            if (group.Count > 0 && (entry.GoesAlone || bytes + entry.Bytes > MaxBytes))
            {
                break;
            }

            if (entry.MayRepeatKey || _keys.Add(entry.Key)) // a key's second entry waits for the next group
            {
                _waiting.Remove(node);
                group.Add(entry);
                bytes += entry.Bytes;
                if (entry.GoesAlone)
                {
                    break;
                }
            }

            node = next;
        }

        _keys.Clear();
        group.Sort(static (one, other) => one.Key.CompareTo(other.Key));
        return group;
    }
}
