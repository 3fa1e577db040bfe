namespace Mesh.TypedServices;

/// <summary>One key's access to the node's single slot for running a suspect (see <see cref="Suspects"/>).</summary>
/// <param name="suspects">The node's calls that may have crashed a process.</param>
/// <param name="turns">Schedules the key's mailbox turns.</param>
/// <param name="stopping">Cancelled when the key must move to another node.</param>
internal sealed class SuspectGate(Suspects suspects, MailboxTurns turns, CancellationToken stopping)
{
    private int _isQueued; // 1 while the key waits for the slot

    /// <summary>
    /// Takes the slot; <see cref="Exit"/> must follow. If another suspect is running, returns false, and the key gets a mailbox turn later.
    /// </summary>
    public bool TryEnter()
    {
        if (suspects.TryBegin())
        {
            return true;
        }

        if (Interlocked.Exchange(ref _isQueued, 1) == 0)
        {
            _ = suspects.QueueAsync(RetryAsync, stopping);
        }

        return false;
    }

    public void Exit() => suspects.End();

    private Task RetryAsync()
    {
        Volatile.Write(ref _isQueued, 0);
        return turns.RequestAsync();
    }
}
