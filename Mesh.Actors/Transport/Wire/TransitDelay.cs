using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>
/// Measures how much longer than usual a frame was in transit: its delay, compared with the minimum delay on its connection.
/// </summary>
/// <remarks>
/// The monotonic clocks of two machines have no common zero, so only differences count; and they drift, so the minimum delay may rise by
/// <see cref="MaxDrift"/>. A freeze that keeps frames in a socket buffer is measured in full. But the clock of a paused machine stops, and
/// everything that it sends afterwards seems late. So the sender reports the round trips of its pings: a frame can't have been in transit
/// for longer than the round trip of a ping in it.
/// </remarks>
internal sealed class TransitDelay
{
    private const double MaxDrift = 200e-6; // twice the drift between two bad quartz oscillators

    private long _minDelay;
    private long _lastReceived;
    private bool _any;

    /// <summary>Returns how many microseconds a frame was late; 0 upward.</summary>
    /// <param name="sentAt">Time on the sender's clock; 0 to <see cref="EntryReader.MaxMicroseconds"/>.</param>
    /// <param name="receivedAt">Time on this node's clock; 0 upward, and not below the last.</param>
    public long LatenessOf(long sentAt, long receivedAt)
    {
        var delay = receivedAt - sentAt;
        var drifted = _minDelay + (long)(MaxDrift * (receivedAt - _lastReceived));
        _minDelay = _any ? Math.Min(delay, drifted) : delay;
        _lastReceived = receivedAt;
        _any = true;
        return delay - _minDelay;
    }

    /// <summary>Called when the sender has reported the round trip of a ping.</summary>
    /// <param name="delay">The difference of both clocks for the frame with the ping, in microseconds.</param>
    /// <param name="roundTrip">The microseconds from when that frame was opened until the sender had the answer.</param>
    public void Correct(long delay, long roundTrip) => _minDelay = Math.Max(_minDelay, delay - roundTrip);
}
