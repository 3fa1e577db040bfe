using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Transport;

namespace Mesh.Fuzz.Targets.Wire;

/// <summary>Reads entries by their kind, and checks that they are written back unchanged.</summary>
internal static class EntryMeaning
{
    /// <summary>Whether the kind is known.</summary>
    public static bool IsKnown(EntryKind kind) => kind is >= EntryKind.Hello and <= EntryKind.StateBuckets;

    /// <summary>Reads the body of an entry. If a payload follows, returns its description from the head.</summary>
    /// <exception cref="WireProtocolException">The entry is invalid.</exception>
    public static (ulong Id, bool InParts, int PayloadBytes) Read(EntryKind kind, ref EntryReader entry)
    {
        switch (kind)
        {
            case EntryKind.Hello:
                Hello.Read(ref entry);
                break;
            case EntryKind.HelloAccepted or EntryKind.HelloRefused:
                HelloAnswer.Read(kind, ref entry);
                break;
            case EntryKind.Ping:
                entry.ReadUInt64();
                PingEntry.AsksForSilent(ref entry);
                PingEntry.ReadList(ref entry);
                PingEntry.ReadReport(ref entry);
                break;
            case EntryKind.Pong:
                if (PingEntry.ReadRound(ref entry) is null)
                {
                    PingEntry.ReadPong(ref entry);
                }

                PingEntry.ReadSilent(ref entry);
                PingEntry.ReadGrant(ref entry);
                break;
            case EntryKind.RingState:
                RingStateEntry.Read(ref entry);
                break;
            case EntryKind.NodeState:
                NodeStateEntry.Read(ref entry);
                break;
            case EntryKind.RelayedRingState:
                RingStateEntry.ReadRelayed(ref entry);
                break;
            case EntryKind.RelayedNodeState:
                NodeStateEntry.ReadRelayed(ref entry);
                break;
            case EntryKind.StateDigest or EntryKind.Cancel:
                entry.ReadUInt64();
                break;
            case EntryKind.StateBuckets:
                StateDigestEntry.ReadBuckets(ref entry);
                break;
            case EntryKind.Request:
                var request = RequestEntry.Read(ref entry, sink: null!, default, out var payload);
                return (request.Id, payload.InParts, payload.Bytes);
            case EntryKind.Reply:
                var reply = ReplyEntry.Read(ref entry);
                return (reply.Id, reply.InParts, reply.PayloadBytes);
        }

        return default;
    }

    /// <summary>Checks that an entry is the same after it was written and read again.</summary>
    /// <exception cref="WireProtocolException">The entry is invalid.</exception>
    /// <exception cref="FindingException">The entry has changed.</exception>
    public static void CheckRoundTrip(EntryKind kind, byte[] body)
    {
        var entry = new EntryReader(body);
        switch (kind)
        {
            case EntryKind.Hello:
                var hello = Hello.Read(ref entry);
                Same(hello, Again(hello, Hello.MaxBytes, Hello.Write, static (ref again) => Hello.Read(ref again)));
                break;
            case EntryKind.HelloAccepted or EntryKind.HelloRefused:
                CheckAnswer(HelloAnswer.Read(kind, ref entry));
                break;
            case EntryKind.Pong when PingEntry.ReadRound(ref entry) is null:
                var (sentAt, granted) = PingEntry.ReadPong(ref entry);
                var silent = PingEntry.ReadSilent(ref entry);
                var silentAgain = Again(
                    ((ulong)(sentAt.Ticks / TimeSpan.TicksPerMicrosecond), granted, silent),
                    PingEntry.SizeOf(silent),
                    PingEntry.WriteAnswer,
                    static (ref again) => (PingEntry.ReadPong(ref again), PingEntry.ReadSilent(ref again)).Item2);
                FindingException.ThrowUnless(silent.SequenceEqual(silentAgain), "the silent nodes are others");
                Same((sentAt, granted), Again(
                    ((ulong)(sentAt.Ticks / TimeSpan.TicksPerMicrosecond), granted), PingEntry.Size, PingEntry.WritePong, static (ref again) => PingEntry.ReadPong(ref again)));
                break;
            case EntryKind.RingState:
                var ring = RingStateEntry.Read(ref entry);
                Same(ring, Again(ring, RingStateEntry.MaxBytes, RingStateEntry.Write, static (ref again) => RingStateEntry.Read(ref again)));
                break;
            case EntryKind.RelayedRingState:
                var relayed = RingStateEntry.ReadRelayed(ref entry);
                Same(relayed, Again(
                    relayed, RingStateEntry.MaxRelayedBytes, RingStateEntry.WriteRelayed, static (ref again) => RingStateEntry.ReadRelayed(ref again)));
                break;
            case EntryKind.NodeState:
                var node = NodeStateEntry.Read(ref entry);
                Same(node, Again(
                    node, NodeStateEntry.SizeOf(node.State), NodeStateEntry.Write, static (ref again) => NodeStateEntry.Read(ref again)));
                break;
            case EntryKind.RelayedNodeState:
                var relayedNode = NodeStateEntry.ReadRelayed(ref entry);
                var relayedNodeAgain = Again(
                    relayedNode,
                    NodeStateEntry.RelayedSizeOf(relayedNode.Report.State),
                    NodeStateEntry.WriteRelayed,
                    static (ref again) => NodeStateEntry.ReadRelayed(ref again));
                Same(relayedNode.Origin, relayedNodeAgain.Origin);
                Same(relayedNode.Report, relayedNodeAgain.Report);
                break;
            case EntryKind.StateBuckets:
                var sums = StateDigestEntry.ReadBuckets(ref entry);
                var sumsAgain = Again(
                    sums, StateDigestEntry.BucketsSize, StateDigestEntry.WriteBuckets, static (ref again) => StateDigestEntry.ReadBuckets(ref again));
                FindingException.ThrowUnless(sums.AsSpan().SequenceEqual(sumsAgain), "the sums are others");
                break;
            case EntryKind.Reply:
                CheckReply(ReplyEntry.Read(ref entry), ref entry);
                break;
        }
    }

    private static void CheckAnswer(HelloAnswer answer)
    {
        const int MaxChars = 300;
        var kind = answer.Refusal is null ? EntryKind.HelloAccepted : EntryKind.HelloRefused;
        var space = new byte[HelloAnswer.MaxBytes];
        var again = new EntryReader(space.AsSpan(1, HelloAnswer.Write(answer, space) - 1));
        var read = HelloAnswer.Read(kind, ref again);
        Same(answer with { Refusal = null }, read with { Refusal = null });
        FindingException.ThrowUnless(
            read.Refusal == answer.Refusal || answer.Refusal!.Length > MaxChars, "a refusal is another");
    }

    private static void CheckReply(ReplyHead head, ref EntryReader entry)
    {
        const int MaxChars = 512;
        if (head.InParts || head.PayloadBytes > Mesh.Transport.Wire.MaxInline || head.Answer.Detail?.Length > MaxChars)
        {
            return;
        }

        var answer = head.Answer with { Payload = entry.Take(head.PayloadBytes).ToArray() };
        var again = Again(
            (head.Id, answer), ReplyEntry.SizeOf(answer), static (it, space) => ReplyEntry.Write(it.Id, it.answer, space), static (ref again) => ReplyEntry.Read(ref again));
        Same(head, again);
    }

    private static void Same(in Versioned<NodeState> one, in Versioned<NodeState> other)
    {
        Same((one.Number, one.State.Draining, one.State.Doubt), (other.Number, other.State.Draining, other.State.Doubt));
        var fences = other.State.Fences.Length;
        FindingException.ThrowUnless(
            fences == one.State.Fences.Length
                || NodeStateEntry.SizeOf(one.State) + StateOrigin.MaxBytes > Mesh.Transport.Wire.MaxEntry - (2 * StateOrigin.MaxBytes),
            "fences are missing");
        FindingException.ThrowUnless(one.State.Fences.Take(fences).SequenceEqual(other.State.Fences), "the fences are others");
    }

    private static void Same<T>(T one, T other) =>
        FindingException.ThrowUnless(EqualityComparer<T>.Default.Equals(one, other), $"{one} became {other}");

    private static TRead Again<TWritten, TRead>(TWritten what, int size, WriteEntry<TWritten> write, ReadEntry<TRead> read)
    {
        var space = new byte[size];
        var entry = new EntryReader(space.AsSpan(1, write(what, space) - 1));
        var again = read(ref entry);
        FindingException.ThrowUnless(entry.Remaining == 0 || what is ValueTuple<ulong, Contracts.AttemptReply>, $"{entry.Remaining} bytes are left over");
        return again;
    }

    private delegate T ReadEntry<out T>(ref EntryReader entry);
}
