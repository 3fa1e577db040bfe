namespace Mesh.Keys;

/// <summary>Limits how many keys a node reads at the same time without claiming them. Thread-safe.</summary>
/// <remarks>Claims share their transactions, so they are faster than separate reads when many keys are loaded at once.</remarks>
internal sealed class UnclaimedReads
{
    private const int MaxConcurrent = 2;

    private int _running;

    /// <summary>Returns whether a read may begin. If so, the caller must call <see cref="End"/>.</summary>
    public bool TryBegin()
    {
        if (Interlocked.Increment(ref _running) <= MaxConcurrent)
        {
            return true;
        }

        End();
        return false;
    }

    public void End() => Interlocked.Decrement(ref _running);
}
