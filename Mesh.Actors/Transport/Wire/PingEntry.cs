using System.Collections.Immutable;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>
/// Pings and pongs on the wire. A ping has its sender's monotonic microseconds; the pong echoes them, and has a flag for whether the
/// listener grants a lease. A ping may also ask a voter for the nodes that have had no grant from it recently. Once the voters have changed,
/// a ping has the number of its sender's voter list. Trailing fields are optional.
/// </summary>
/// <remarks>
/// After that, a ping has the sender's series of grants to the listener, and the round trip of the last ping; a pong has the series of its
/// grant, or the time since the last grant. Instead of a time, a ping may have the number of a round: see
/// <see cref="ReadConfirmations"/>.
/// </remarks>
internal static class PingEntry
{
    /// <summary>Space for either, without silent nodes.</summary>
    public const int Size = 1 + sizeof(ulong) + 1;

    /// <summary>Space for a ping with the number of a list.</summary>
    public const int NumberedSize = Size + sizeof(ulong);

    /// <summary>Space for a ping with all optional fields.</summary>
    public const int FullSize = NumberedSize + sizeof(uint) + sizeof(uint);

    /// <summary>Space for a pong's <see cref="GrantAnswer"/>.</summary>
    public const int GrantSize = sizeof(uint) + sizeof(uint);

    private const ulong RoundMark = 1UL << 63; // no timestamp is that large, and listeners echo any value

    public static int WritePing(ulong sentAt, Span<byte> space)
    {
        var writer = new EntryWriter(space);
        writer.WriteByte((byte)EntryKind.Ping);
        writer.WriteUInt64(sentAt);
        return writer.Written;
    }

    /// <summary>Writes a ping that asks for silent nodes.</summary>
    public static int WriteQuestion(ulong sentAt, Span<byte> space)
    {
        var written = WritePing(sentAt, space);
        space[written] = 1;
        return written + 1;
    }

    /// <summary>Writes a ping of a node whose list of voters has a number above 0.</summary>
    public static int WriteNumbered((ulong SentAt, bool Asks, long List) ping, Span<byte> space)
    {
        var written = WriteQuestion(ping.SentAt, space);
        space[written - 1] = ping.Asks ? (byte)1 : (byte)0;
        var writer = new EntryWriter(space[written..]);
        writer.WriteUInt64((ulong)ping.List);
        return written + writer.Written;
    }

    /// <summary>Returns the value of the time field for a ping that asks for a confirmation.</summary>
    public static ulong TimeOf(long round) => RoundMark | (ulong)round;

    /// <summary>Whether the time field of a ping holds the number of a round.</summary>
    public static bool IsRound(ulong time) => (time & RoundMark) != 0;

    /// <summary>Reads the number of the round that a pong answers; null, and nothing is read, if it answers a ping with a time.</summary>
    public static (long Round, bool Granted)? ReadRound(ref EntryReader entry)
    {
        var after = entry;
        if (!IsRound(after.ReadUInt64()))
        {
            return null;
        }

        return ((long)(entry.ReadUInt64() & ~RoundMark), ReadFlag(entry.ReadByte()));
    }

    /// <summary>Writes a ping with all optional fields.</summary>
    public static int WriteFull((ulong SentAt, bool Asks, long List, PingReport Report) ping, Span<byte> space)
    {
        var written = WriteNumbered((ping.SentAt, ping.Asks, ping.List), space);
        var writer = new EntryWriter(space[written..]);
        writer.WriteUInt32(ping.Report.Series);
        writer.WriteUInt32(ping.Report.RoundTripMicroseconds);
        return written + writer.Written;
    }

    /// <summary>Reads the last optional fields of a ping, after <see cref="ReadList"/>.</summary>
    public static PingReport ReadReport(ref EntryReader entry) =>
        entry.Remaining >= 2 * sizeof(uint) ? new(entry.ReadUInt32(), entry.ReadUInt32()) : default;

    /// <summary>Writes a pong with the details of its grant.</summary>
    public static int WriteAnswer((ulong SentAt, GrantAnswer Grant, ImmutableArray<Silence> Silent) pong, Span<byte> space)
    {
        var written = WriteAnswer((pong.SentAt, pong.Grant.Series > 0, pong.Silent), space);
        var writer = new EntryWriter(space[written..]);
        writer.WriteUInt32(pong.Grant.Series);
        writer.WriteUInt32(MillisecondsOf(pong.Grant.SilentFor));
        return written + writer.Written;
    }

    /// <summary>Reads the rest of a pong, after <see cref="ReadSilent"/>; null if its sender wrote no details.</summary>
    public static GrantAnswer? ReadGrant(ref EntryReader entry) =>
        entry.Remaining >= GrantSize ? new(entry.ReadUInt32(), TimeSpan.FromMilliseconds(entry.ReadUInt32())) : null;

    /// <summary>Reads the number of the sender's list from the rest of a ping, after <see cref="AsksForSilent"/>.</summary>
    public static long ReadList(ref EntryReader entry) => entry.Remaining >= sizeof(ulong) ? (long)entry.ReadUInt64() : 0;

    /// <summary>Whether the rest of a ping asks for silent nodes.</summary>
    public static bool AsksForSilent(ref EntryReader entry) => entry.Remaining > 0 && entry.ReadByte() == 1;

    public static int WritePong((ulong SentAt, bool Granted) pong, Span<byte> space)
    {
        var writer = new EntryWriter(space);
        writer.WriteByte((byte)EntryKind.Pong);
        writer.WriteUInt64(pong.SentAt);
        writer.WriteByte(pong.Granted ? (byte)1 : (byte)0);
        return writer.Written;
    }

    /// <exception cref="WireProtocolException">The time is out of range, or the flag is neither 0 nor 1.</exception>
    public static (TimeSpan SentAt, bool Granted) ReadPong(ref EntryReader entry)
    {
        return (entry.ReadTimestamp(), ReadFlag(entry.ReadByte()));
    }

    /// <summary>The space that a pong with silent nodes takes.</summary>
    public static int SizeOf(ImmutableArray<Silence> silent) =>
        Size + 1 + silent.Sum(silence => StateOrigin.SizeOf(silence.Node) + sizeof(uint));

    /// <summary>Writes a pong that names silent nodes.</summary>
    public static int WriteAnswer((ulong SentAt, bool Granted, ImmutableArray<Silence> Silent) pong, Span<byte> space)
    {
        var written = WritePong((pong.SentAt, pong.Granted), space);
        var writer = new EntryWriter(space[written..]);
        writer.WriteByte((byte)pong.Silent.Length);
        foreach (var silence in pong.Silent)
        {
            StateOrigin.Write(ref writer, silence.Node);
            writer.WriteUInt32(MillisecondsOf(silence.For));
        }

        return written + writer.Written;
    }

    /// <summary>Reads the silent nodes that the rest of a pong names.</summary>
    /// <exception cref="WireProtocolException">There are more than a voter may list, or one is not a valid node.</exception>
    public static ImmutableArray<Silence> ReadSilent(ref EntryReader entry)
    {
        if (entry.Remaining == 0)
        {
            return [];
        }

        var count = entry.ReadByte();
        if (count > LeaseGrantor.MaxSilent)
        {
            throw new WireProtocolException($"a pong lists {count} unresponsive nodes; the maximum is {LeaseGrantor.MaxSilent}");
        }

        var silent = ImmutableArray.CreateBuilder<Silence>(count);
        while (silent.Count < count)
        {
            silent.Add(new Silence(StateOrigin.Read(ref entry), TimeSpan.FromMilliseconds(entry.ReadUInt32())));
        }

        return silent.MoveToImmutable();
    }

    private static bool ReadFlag(byte granted) =>
        granted <= 1 ? granted == 1 : throw new WireProtocolException($"the lease flag of a pong is {granted}; it must be 0 or 1");

    private static uint MillisecondsOf(TimeSpan time) => (uint)Math.Clamp(time.TotalMilliseconds, 0, uint.MaxValue); // rounded down
}

/// <summary>The optional fields in which a ping reports to the peer.</summary>
/// <param name="Series">If it is a voter, the number of the series of grants that it makes to the peer; 0 for none.</param>
/// <param name="RoundTripMicroseconds">
/// The round trip of the previous ping, from when it was written; 0 if it has not been answered.
/// </param>
internal readonly record struct PingReport(uint Series, uint RoundTripMicroseconds);

/// <summary>The lease fields of a pong.</summary>
/// <param name="IsGranted">Whether the listener, being a voter, grants a lease with it.</param>
/// <param name="Grant">The details of the grant or refusal; null if the listener is no voter.</param>
/// <param name="Silent">If the ping has asked for them, the nodes that have had no grant from the listener recently.</param>
internal readonly record struct VoterAnswer(bool IsGranted, GrantAnswer? Grant, ImmutableArray<Silence> Silent);
