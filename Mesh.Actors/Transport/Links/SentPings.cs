using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>The pings of one connection, and the grant series that they have announced to the peer.</summary>
/// <remarks>A ping's contents are recorded while it is written, so that each later request can refer to them.</remarks>
internal sealed class SentPings(DataPlane plane, Outbox outbox)
{
    private GrantSeries? _announced; // this node's grants to the peer, as announced in the last ping
    private ulong _sentAt;
    private TimeSpan _writtenAt; // on the clock of frames
    private uint _roundTrip; // in microseconds; 0 until the last ping is answered

    /// <summary>Whether the grant series announced in the last ping is still current. Only for the callback that writes an entry.</summary>
    public bool VouchForPeer => _announced is { HasEnded: false };

    /// <summary>Sends a ping.</summary>
    /// <param name="sentAt">The timestamp that the pong echoes, or the number of a round.</param>
    /// <param name="asks">Whether to ask a voter for silent nodes.</param>
    /// <param name="granted">This node's current series of grants to the peer; null for none.</param>
    public void Send(ulong sentAt, bool asks, GrantSeries? granted)
    {
        var list = plane.Leases.Voters.List.Number; // read after the time: a grant counts only for a list that was in use before it
        outbox.Append(
            (Pings: this, SentAt: sentAt, Asks: asks, List: list, Granted: granted),
            PingEntry.FullSize,
            static (ping, space) =>
                PingEntry.WriteFull((ping.SentAt, ping.Asks, ping.List, ping.Pings.RecordWritten(ping.SentAt, ping.Granted)), space));
    }

    /// <summary>Sends a ping that asks the peer, which is a voter, to confirm that it grants this node its lease.</summary>
    public void SendRound(long round)
    {
        var list = plane.Leases.Voters.List.Number;
        outbox.Append((PingEntry.TimeOf(round), false, list), PingEntry.NumberedSize, PingEntry.WriteNumbered, kick: false);
        outbox.WriteNow(); // the caller has already posted all that could share the frame
    }

    /// <summary>Called when a ping was answered.</summary>
    public void OnAnswer(TimeSpan sentAt)
    {
        if ((ulong)sentAt.TotalMicroseconds == Volatile.Read(ref _sentAt))
        {
            var took = plane.RequestClock.Monotonic() - _writtenAt;
            Volatile.Write(ref _roundTrip, (uint)Math.Clamp(took.TotalMicroseconds + 1, 1, uint.MaxValue)); // rounded up
        }
    }

    private PingReport RecordWritten(ulong sentAt, GrantSeries? granted)
    {
        var report = new PingReport(granted?.Number ?? 0, Volatile.Read(ref _roundTrip));
        (_announced, _writtenAt) = (granted, outbox.FrameOpenedAt);
        Volatile.Write(ref _roundTrip, 0);
        Volatile.Write(ref _sentAt, sentAt);
        return report;
    }
}
