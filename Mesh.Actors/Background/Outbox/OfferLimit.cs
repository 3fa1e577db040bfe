using Mesh.Storage;

namespace Mesh.Background;

/// <summary>Limits how long the offer to run a message holds back the other messages of its key. Thread-safe.</summary>
/// <remarks>
/// The application's command can wait for a lock. Its offer then ends as if the answer were lost. No further message gets an offer until
/// that command has ended, because a key remembers only a few such marks.
/// </remarks>
internal sealed class OfferLimit(TimeProvider clock)
{
    private static readonly TimeSpan MaxTime = TimeSpan.FromMilliseconds(250);

    private int _overdue;

    public bool HasOverdueOffer => Volatile.Read(ref _overdue) > 0;

    /// <param name="offer">The offer.</param>
    /// <param name="notify">Notifies the key of a message whose insert has committed too late.</param>
    public RunOffer Apply(RunOffer offer, Action notify)
    {
        var endings = 0;
        var timer = clock.CreateTimer(_ => Expire(), null, MaxTime, Timeout.InfiniteTimeSpan);
        return offer with { OnCommitted = row => End(() => offer.OnCommitted(row)), OnUnknown = () => End(offer.OnUnknown) };

        void Expire()
        {
            if (Interlocked.Increment(ref endings) == 1)
            {
                Interlocked.Increment(ref _overdue);
                offer.OnUnknown();
            }
        }

        void End(Action inTime)
        {
            timer.Dispose();
            if (Interlocked.Increment(ref endings) == 1)
            {
                inTime();
                return;
            }

            Interlocked.Decrement(ref _overdue);
            notify();
        }
    }
}
