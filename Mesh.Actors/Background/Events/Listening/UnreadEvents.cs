using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>Tracks and limits the size of the events that the listeners of a node have not read. Thread-safe.</summary>
internal sealed class UnreadEvents
{
    /// <summary>How far a listener may be behind, in <see cref="LiveEvent.Bytes"/>.</summary>
    public const int MaxBytes = 8 * 1024 * 1024;

    private const int MaxTotalBytes = 256 * 1024 * 1024;

    /// <summary>How far a listener may be behind while the node's total is at its limit.</summary>
    private const int MinBytes = 64 * 1024;

    private long _bytes;

    /// <summary>
    /// Creates a batch, which counts toward the total until the caller and every listener that holds it have released it.
    /// </summary>
    public Batch Add(EventPage page)
    {
        var batch = new Batch(this, page);
        Interlocked.Add(ref _bytes, batch.Bytes);
        return batch;
    }

    /// <summary>Whether a listener with a backlog of the given size can take more events.</summary>
    public bool HasRoom(long backlogBytes) => backlogBytes < (Volatile.Read(ref _bytes) < MaxTotalBytes ? MaxBytes : MinBytes);

    /// <summary>Events that the listeners of a key share.</summary>
    internal sealed class Batch(UnreadEvents all, EventPage page)
    {
        private int _holders = 1;

        /// <inheritdoc cref="EventPage.From"/>
        public long From => page.From;

        public LiveEvent[] Events => page.Events;

        public int Bytes { get; } = page.Events.Sum(live => live.Bytes);

        public void Hold() => Interlocked.Increment(ref _holders);

        public void Release()
        {
            if (Interlocked.Decrement(ref _holders) == 0)
            {
                Interlocked.Add(ref all._bytes, -Bytes);
            }
        }
    }
}
