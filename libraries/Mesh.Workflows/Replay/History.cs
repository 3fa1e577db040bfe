namespace Mesh.Workflows;

/// <summary>Tracks which entries an instance's history has, and collects the changes for the next commit.</summary>
internal sealed class History
{
    private readonly Dictionary<string, (long Number, int Bytes)> _entries = [];
    private readonly Dictionary<long, RawJson> _added = [];
    private readonly Queue<long> _discarded = new();

    /// <param name="rows">The stored entries, in the order of their numbers.</param>
    /// <param name="lastNumber">See <see cref="Instance.LastNumber"/>.</param>
    /// <param name="current">Receives the entries that are not left over from a finished round.</param>
    public History(IReadOnlyList<HistoryRow> rows, long lastNumber, List<HistoryRow> current)
    {
        LastNumber = lastNumber;
        var rounds = new Dictionary<string, long>();
        foreach (var row in rows.Where(row => row.Entry.Kind == WorkflowOperationKind.Loop))
        {
            rounds[row.Entry.Name] = row.Entry.Rounds;
        }

        foreach (var row in rows)
        {
            if (rounds.Count > 0 && IsLeftOver(row.Entry, rounds))
            {
                _discarded.Enqueue(row.Number);
                continue;
            }

            _entries[row.Entry.Id] = (row.Number, row.Bytes);
            Bytes += row.Bytes;
            current.Add(row);
        }
    }

    public long LastNumber { get; private set; }

    public int Count => _entries.Count;

    public long Bytes { get; private set; }

    /// <summary>The number of entries that the next commit adds.</summary>
    public int AddedCount => _added.Count;

    /// <summary>The size of the entries that the next commit adds.</summary>
    public long AddedBytes { get; private set; }

    /// <summary>Whether more entries are to be removed than one commit can take.</summary>
    public bool HasRemovalBacklog => _discarded.Count > WorkflowLimits.MaxRemovalsPerTurn;

    /// <summary>Adds an entry, or replaces the one with its ID.</summary>
    public HistoryRow Append(HistoryEntry entry)
    {
        var json = RawJson.FromRecord(entry);
        var row = new HistoryRow(++LastNumber, entry, json.Bytes);
        Discard(entry.Id);
        _entries[entry.Id] = (row.Number, row.Bytes);
        _added[row.Number] = json;
        Bytes += row.Bytes;
        AddedBytes += row.Bytes;
        return row;
    }

    /// <summary>Removes an entry, if it exists.</summary>
    public void Discard(string id)
    {
        if (!_entries.Remove(id, out var entry))
        {
            return;
        }

        Bytes -= entry.Bytes;
        if (_added.Remove(entry.Number))
        {
            AddedBytes -= entry.Bytes;
        }
        else
        {
            _discarded.Enqueue(entry.Number);
        }
    }

    public HistoryChanges TakeChanges()
    {
        var removed = new long[Math.Min(_discarded.Count, WorkflowLimits.MaxRemovalsPerTurn)];
        for (var index = 0; index < removed.Length; index++)
        {
            removed[index] = _discarded.Dequeue();
        }

        var changes = new HistoryChanges([.. _added], removed);
        _added.Clear();
        AddedBytes = 0;
        return changes;
    }

    private static bool IsLeftOver(HistoryEntry entry, Dictionary<string, long> rounds) =>
        (entry.Kind == WorkflowOperationKind.Loop && entry.Rounds < rounds[entry.Name])
        || OperationNames.GetRounds(entry.Name).Any(round => round.Round < rounds.GetValueOrDefault(round.Loop));
}

/// <summary>The entries that one commit adds, and the numbers of those that it removes.</summary>
internal sealed record HistoryChanges(KeyValuePair<long, RawJson>[] Added, long[] Removed)
{
    public static HistoryChanges None { get; } = new([], []);
}
