namespace Mesh.Workflows;

/// <summary>The entries of the history that this execution has not used yet.</summary>
internal sealed class RecordedOutcomes
{
    private readonly Dictionary<string, HistoryRow> _unused = [];
    private readonly Queue<string> _required = new(); // in the order of a replay; may contain IDs that have been used
    private readonly PriorityQueue<string, (long, long)> _askedFor = new();
    private readonly Dictionary<string, HistoryEntry> _retried = [];
    private readonly int _direction;

    public RecordedOutcomes(IEnumerable<HistoryRow> rows, WorkflowDefinition definition, GatedRetry? retry)
    {
        _direction = definition.Safeguards.IsOn(Safeguard.RecordedOrder) ? 1 : -1;
        foreach (var row in rows.Where(row => row.Entry.Kind != WorkflowOperationKind.Start).OrderBy(GetPosition))
        {
            if (retry?.Failed.Contains(row.Number) == true)
            {
                _retried[row.Entry.Id] = row.Entry;
                continue;
            }

            _unused[row.Entry.Id] = row;
            if (row.Entry.Kind == WorkflowOperationKind.Cancel)
            {
                MarkAskedFor(row.Entry.Id); // the method always has its token
            }

            if (row.Entry.Kind != WorkflowOperationKind.Change && !definition.IsRetired(row.Entry.Name)
                && retry?.Covers(row.Number) != true)
            {
                _required.Enqueue(row.Entry.Id);
            }
        }
    }

    /// <summary>The earliest entry that the method must still ask for; null if there is none.</summary>
    public HistoryEntry? FirstRequired
    {
        get
        {
            while (_required.TryPeek(out var id) && !_unused.ContainsKey(id))
            {
                _required.Dequeue();
            }

            return _required.TryPeek(out var first) ? _unused[first].Entry : null;
        }
    }

    /// <summary>The names of all entries that the method must still ask for.</summary>
    public IEnumerable<string> Required => _required.Where(_unused.ContainsKey).Select(id => _unused[id].Entry.Name);

    /// <summary>The names of all entries that the method has not used, including retired ones and the marks of changes.</summary>
    public IEnumerable<string> Unused => _unused.Values.Select(row => row.Entry.Name);

    /// <summary>The number of the latest entry that the method has seen.</summary>
    public long Position { get; private set; } = 1;

    public HistoryEntry? Find(string id) => _unused.TryGetValue(id, out var row) ? row.Entry : null;

    /// <summary>Returns the earlier failure of an operation that a <see cref="GatedRetry"/> runs again; otherwise null.</summary>
    public HistoryEntry? FindRetried(Operation operation) =>
        _retried.TryGetValue(operation.Name, out var entry) && entry.Kind == operation.Kind ? entry : null;

    /// <summary>Keeps the outcome of a retired operation, which the method may ask for later.</summary>
    public void Add(HistoryRow row) => _unused[row.Entry.Id] = row;

    /// <summary>Uses an entry that the method does not wait for. Returns whether there was one.</summary>
    public bool TryUse(string id) => _unused.Remove(id);

    public void MarkAskedFor(string id)
    {
        var (after, number) = GetPosition(_unused[id]);
        _askedFor.Enqueue(id, (_direction * after, number));
    }

    /// <summary>Takes the earliest entry that the method is waiting for; null if there is none.</summary>
    public HistoryEntry? TakeNext(Func<string, bool> isOpen)
    {
        while (_askedFor.TryDequeue(out var id, out _))
        {
            if (_unused.TryGetValue(id, out var row) && (row.Entry.Kind == WorkflowOperationKind.Cancel || isOpen(id)))
            {
                _unused.Remove(id);
                Position = Math.Max(Position, GetPosition(row).After);
                return row.Entry;
            }
        }

        return null;
    }

    /// <summary>Removes the entries of a finished round, and returns their IDs.</summary>
    public string[] TakeRound(string prefix)
    {
        string[] ids = [.. _unused.Where(entry => entry.Value.Entry.Name.StartsWith(prefix, StringComparison.Ordinal)).Select(entry => entry.Key)];
        Array.ForEach(ids, id => _unused.Remove(id));
        return ids;
    }

    private static (long After, long Number) GetPosition(HistoryRow row) => (row.Entry.LateAfter ?? row.Number, row.Number);
}
