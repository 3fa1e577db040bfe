using Mesh.Identity;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>A <see cref="RingState"/> on the wire, of the dialler or relayed by it.</summary>
internal static class RingStateEntry
{
    /// <summary>Space for any state of the dialler.</summary>
    public const int MaxBytes = 128 + (BusyKeys.Most * sizeof(ulong));

    /// <summary>Space for any relayed state.</summary>
    public const int MaxRelayedBytes = StateOrigin.MaxBytes + MaxBytes;

    private const int MaxNameBytes = 63;

    public static int Write(Versioned<RingState> update, Span<byte> space)
    {
        var writer = new EntryWriter(space);
        writer.WriteByte((byte)EntryKind.RingState);
        Write(ref writer, update);
        return writer.Written;
    }

    public static int WriteRelayed(RelayedState<RingState> relayed, Span<byte> space)
    {
        var writer = new EntryWriter(space);
        writer.WriteByte((byte)EntryKind.RelayedRingState);
        StateOrigin.Write(ref writer, relayed.Origin);
        Write(ref writer, relayed.Report);
        return writer.Written;
    }

    /// <exception cref="WireProtocolException">It has values that no ring's state can have.</exception>
    public static Versioned<RingState> Read(ref EntryReader entry)
    {
        var number = StateOrigin.ReadNumber(ref entry);
        var service = entry.ReadPlainText(MaxNameBytes);
        var (digest, term, released) = (entry.ReadUInt64(), entry.ReadUInt64(), entry.ReadByte());
        return NameRules.IsService(service) && term <= long.MaxValue && released <= 1
            ? new(
                new RingState(service, digest, (long)term, released == 1) { Busy = entry.Remaining > 0 ? ReadBusy(ref entry) : null },
                number)
            : throw new WireProtocolException(
                $"a ring state has an invalid service name ('{service}'), term ({term}) or released flag ({released})");
    }

    /// <exception cref="WireProtocolException">It has values that no ring's state can have, or must not be relayed.</exception>
    public static RelayedState<RingState> ReadRelayed(ref EntryReader entry)
    {
        var relayed = new RelayedState<RingState>(StateOrigin.Read(ref entry), Read(ref entry));
        return relayed.Report.State.IsRelayed
            ? relayed
            : throw new WireProtocolException(
                $"received a relayed ring state of {relayed.Origin} for '{relayed.Report.State.Service}' that must not be relayed");
    }

    private static void Write(ref EntryWriter writer, in Versioned<RingState> update)
    {
        writer.WriteUInt64(update.Number);
        writer.WriteText(update.State.Service);
        writer.WriteUInt64(update.State.Digest);
        writer.WriteUInt64((ulong)update.State.Term);
        writer.WriteByte(update.State.Released ? (byte)1 : (byte)0);
        if (update.State.Busy is { } busy)
        {
            writer.WriteByte((byte)busy.Positions.Length);
            foreach (var position in busy.Positions)
            {
                writer.WriteUInt64(position);
            }
        }
    }

    private static BusyKeys ReadBusy(ref EntryReader entry)
    {
        var positions = new ulong[entry.ReadByte()];
        for (var index = 0; index < positions.Length; index++)
        {
            positions[index] = entry.ReadUInt64();
        }

        return BusyKeys.Of(positions)
            ?? throw new WireProtocolException(
                $"a node reported an invalid list of {positions.Length} busy keys; the maximum is {BusyKeys.Most}");
    }
}
