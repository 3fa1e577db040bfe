namespace Mesh.Transport;

/// <summary>
/// Decides which thread reads a connection: one at a time waits for its bytes, takes them, and processes them. While it processes, another
/// thread can take over. Each ownership has a number, its <em>turn</em>, so that a thread notices when it has been replaced. Thread-safe; a
/// mutable structure, for a field that isn't read-only.
/// </summary>
internal struct ReadOwnership
{
    /// <summary>No thread is needed.</summary>
    public const int None = -1;

    private const int Wanted = 1; // a read is pending
    private const int Held = 2; // a thread owns the connection: it waits for bytes, or processes them
    private const int Working = 4;
    private const int One = 8;

    private int _state; // these flags, and the turn above them

    /// <summary>Asks for the next bytes.</summary>
    /// <returns>The turn of the thread that must be started; <see cref="None"/> if a thread owns the connection already.</returns>
    public int Want()
    {
        while (true)
        {
            var before = Volatile.Read(ref _state);
            var isHeld = (before & Held) != 0;
            if (TryChange(before, (isHeld ? before : before + One) | Wanted | Held))
            {
                return isHeld ? None : TurnOf(before + One);
            }
        }
    }

    /// <summary>Takes back <see cref="Want"/>; false if a thread has taken the bytes, or no read is pending.</summary>
    public bool TryCancel()
    {
        while (true)
        {
            var before = Volatile.Read(ref _state);
            if ((before & Wanted) == 0)
            {
                return false;
            }

            if (TryChange(before, before & ~Wanted))
            {
                return true;
            }
        }
    }

    /// <summary>Called when there are bytes; false if they are no longer wanted.</summary>
    public bool TryTake(int turn)
    {
        while (true)
        {
            var before = Volatile.Read(ref _state);
            if (TurnOf(before) != turn || (before & Wanted) == 0)
            {
                return false;
            }

            if (TryChange(before, (before & ~Wanted) | Working))
            {
                return true;
            }
        }
    }

    /// <summary>
    /// Called when the work on the bytes has ended: whether the thread waits for the next ones. Otherwise another thread does so, or the
    /// next <see cref="Want"/> starts one.
    /// </summary>
    public bool TryGoOn(int turn)
    {
        while (true)
        {
            var before = Volatile.Read(ref _state);
            if (TurnOf(before) != turn)
            {
                return false;
            }

            var isWanted = (before & Wanted) != 0;
            if (TryChange(before, before & ~(isWanted ? Working : Working | Held)))
            {
                return isWanted;
            }
        }
    }

    /// <summary>Gives up the ownership of a thread that is processing.</summary>
    /// <returns>The turn of the thread that must be started in its place; <see cref="None"/> if none is needed.</returns>
    public int PassOn(int turn)
    {
        while (true)
        {
            var before = Volatile.Read(ref _state);
            if (TurnOf(before) != turn || (before & Working) == 0)
            {
                return None;
            }

            var isWanted = (before & Wanted) != 0;
            if (TryChange(before, (before + One) & ~(isWanted ? Working : Working | Held)))
            {
                return isWanted ? TurnOf(before + One) : None;
            }
        }
    }

    private static int TurnOf(int state) => state & int.MaxValue & ~(One - 1);

    private bool TryChange(int before, int after) => Interlocked.CompareExchange(ref _state, after, before) == before;
}
