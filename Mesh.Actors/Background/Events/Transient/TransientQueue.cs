namespace Mesh.Background;

/// <summary>The transient events of one node that wait to be sent to one topic key. Not thread-safe.</summary>
internal sealed class TransientQueue
{
    /// <summary>Above this size, publishers that can wait do so. One batch fills while the previous batch is in flight.</summary>
    public const int WindowBytes = 64 * 1024;

    /// <summary>Above this size, events are dropped.</summary>
    public const int MaxBytes = 16 * 1024 * 1024;

    /// <summary>An event's array, and its place in the queue.</summary>
    private const int OverheadBytes = 32;

    private readonly Queue<byte[]> _events = new();
    private bool _endsWithGap;
    private TaskCompletionSource? _room;
    private TaskCompletionSource? _added;

    /// <summary>The memory of the waiting events.</summary>
    public int Bytes { get; private set; }

    /// <summary>Whether an event was added after the node had begun to stop.</summary>
    public bool WasUsedInDrain { get; set; }

    public bool IsEmpty => _events.Count == 0;

    /// <summary>Completes when the queue is within its window.</summary>
    public Task Room => Bytes <= WindowBytes
        ? Task.CompletedTask
        : (_room ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    /// <summary>Completes at the next event or gap, or at <see cref="WakeSender"/>.</summary>
    public Task Added => (_added ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    public static int GetSize(byte[] json) => json.Length + OverheadBytes;

    public void Add(byte[] json)
    {
        _events.Enqueue(json);
        Bytes += GetSize(json);
        _endsWithGap = json.Length == 0;
        WakeSender();
    }

    /// <summary>Marks the place of events that are not sent. Consecutive gaps take the memory of one.</summary>
    public void AddGap()
    {
        if (IsEmpty || !_endsWithGap)
        {
            Add([]);
        }
    }

    /// <summary>Removes the first event, and as many more as fit.</summary>
    public List<ReadOnlyMemory<byte>> Take(int maxBytes)
    {
        var (taken, before) = (new List<ReadOnlyMemory<byte>>(), Bytes);
        while (_events.TryPeek(out var json) && (taken.Count == 0 || before - Bytes + GetSize(json) <= maxBytes))
        {
            taken.Add(_events.Dequeue());
            Bytes -= GetSize(json);
        }

        if (Bytes <= WindowBytes)
        {
            _room?.SetResult();
            _room = null;
        }

        return taken;
    }

    public void WakeSender()
    {
        _added?.SetResult();
        _added = null;
    }
}
