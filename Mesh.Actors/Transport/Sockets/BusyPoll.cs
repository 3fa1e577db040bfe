namespace Mesh.Transport;

/// <summary>
/// Decides whether, and how long, a connection's thread polls for the next bytes before it blocks. Waking a processor can take longer than
/// a request does, so polling pays while bytes follow each other closely, and no other program keeps the processor. Not thread-safe.
/// </summary>
internal sealed class BusyPoll
{
    // Debts are counted in wake-ups, of which each wait that polling ends saves one.
    private const int DebtOfSpentBudget = 2;
    private const int DebtOfLongWait = 64;
    private const int Tolerated = DebtOfLongWait; // a garbage collection causes one now and then
    private const int DoublesPause = 8;
    private const int MaxDebt = Tolerated + (13 * DoublesPause); // a pause of 0.2 s

    private static readonly TimeSpan ShortestPause = TimeSpan.FromMicroseconds(25);

    /// <summary>After so long a wait, what the load before it has shown counts no more.</summary>
    private static readonly TimeSpan Lull = TimeSpan.FromMilliseconds(200);

    /// <summary>The processor time that one wait may spend on polling.</summary>
    private static readonly TimeSpan Budget = TimeSpan.FromMicroseconds(200);

    /// <summary>A poll takes less. During a longer one another thread had the processor, which costs nothing of the budget.</summary>
    private static readonly TimeSpan OnePoll = TimeSpan.FromMicroseconds(5);

    /// <summary>A thread that has yielded for so long waits behind a time slice of another. One that blocks would be woken first.</summary>
    private static readonly TimeSpan LongWait = TimeSpan.FromMicroseconds(1_500);

    private bool _wasShort; // the last wait without polling
    private int _debt;
    private TimeSpan _pause; // how much longer it waits without polling
    private TimeSpan _spent;
    private TimeSpan _waited;

    /// <summary>Whether the next wait begins with polling.</summary>
    public bool IsWorthwhile => _wasShort && _pause <= TimeSpan.Zero;

    /// <summary>Called after a wait without polling.</summary>
    public void NoteBlocked(TimeSpan waited)
    {
        _wasShort = waited < LongWait;
        _pause -= waited;
        _debt = waited < Lull ? _debt : 0;
    }

    /// <summary>Called after each poll; returns whether another one follows.</summary>
    /// <param name="took">The time since the one before, or since the wait began.</param>
    /// <param name="hasBytes">Whether it has found some.</param>
    public bool NotePolled(TimeSpan took, bool hasBytes)
    {
        _spent += took < OnePoll ? took : OnePoll;
        _waited += took;
        if (!hasBytes && _spent < Budget && _waited < LongWait)
        {
            return true;
        }

        var cost = _waited >= LongWait ? DebtOfLongWait : hasBytes ? -1 : DebtOfSpentBudget;
        _debt = Math.Clamp(_debt + cost, 0, MaxDebt);
        _pause = cost > 0 && _debt > Tolerated ? ShortestPause * (1 << ((_debt - Tolerated) / DoublesPause)) : default;
        (_spent, _waited) = (default, default);
        return false;
    }
}
