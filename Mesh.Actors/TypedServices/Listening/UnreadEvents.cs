namespace Mesh.TypedServices;

/// <summary>The events that the listeners of a node have not read, and when that is too much. Thread-safe.</summary>
internal sealed class UnreadEvents
{
    /// <summary>How far a listener may be behind, in <see cref="LiveEvent.Bytes"/>.</summary>
    public const int MaxBytes = 8 * 1024 * 1024;

    /// <summary>Listeners of one key share their events, but each counts here: the memory is at most this.</summary>
    private const long MaxTotalBytes = 1024L * 1024 * 1024;

    /// <summary>How far a listener may be behind while all together are at their limit.</summary>
    private const int MinBytes = 64 * 1024;

    private long _bytes;

    public void Add(int bytes) => Interlocked.Add(ref _bytes, bytes);

    /// <summary>Whether a listener that is behind by some bytes gets more events.</summary>
    public bool HasRoom(long behind) => behind < (Volatile.Read(ref _bytes) < MaxTotalBytes ? MaxBytes : MinBytes);
}
