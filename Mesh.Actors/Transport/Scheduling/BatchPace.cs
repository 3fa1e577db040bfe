namespace Mesh.Transport;

/// <summary>
/// Tracks whether one of a connection's recent batches was slow. If so, the next ones run on other threads, and the reading thread keeps
/// reading. Quick pieces cost less than a thread switch. Thread-safe.
/// </summary>
internal sealed class BatchPace
{
    private const int SlowFor = 16; // batches

    private static readonly TimeSpan Slow = TimeSpan.FromMicroseconds(500);
    private static readonly TimeSpan QuickPiece = TimeSpan.FromMicroseconds(10);

    private int _slowBatches; // how many more go to other threads

    public bool IsSlow => Volatile.Read(ref _slowBatches) > 0;

    /// <summary>Whether pieces are so quick that a batch ends before another thread could take over.</summary>
    public static bool AreQuick(int count, TimeSpan duration) => duration < QuickPiece * count;

    /// <summary>Called when a piece takes long.</summary>
    public void NoteSlow() => Volatile.Write(ref _slowBatches, SlowFor);

    /// <summary>Called when a thread has run pieces of a batch.</summary>
    /// <param name="count">Their number.</param>
    /// <param name="duration">How long they took together.</param>
    public void Note(int count, TimeSpan duration)
    {
        if (duration > Slow + (QuickPiece * count))
        {
            NoteSlow();
        }
        else if (IsSlow)
        {
            Interlocked.Decrement(ref _slowBatches);
        }
    }
}
