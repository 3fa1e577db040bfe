using System.Collections.Immutable;
using System.Text;
using Mesh.Configuration;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>A <see cref="NodeState"/> on the wire, of the dialler or relayed by it.</summary>
internal static class NodeStateEntry
{
    private const int HeadBytes = 5 + sizeof(ulong);
    private const int MaxFencesBytes = Wire.MaxEntry - StateOrigin.MaxBytes - HeadBytes;
    private const int MaxDoubt = 8;
    private const uint MaxLapseMilliseconds = 3_600_000; // longer than any lease
    private const int MaxHostBytes = 253;

    public static int SizeOf(NodeState state) => HeadBytes + FencesIn(state).Bytes + BytesOf(state.Voters);

    public static int RelayedSizeOf(NodeState state) => StateOrigin.MaxBytes + SizeOf(state);

    public static int Write(Versioned<NodeState> update, Span<byte> space)
    {
        var writer = new EntryWriter(space);
        writer.WriteByte((byte)EntryKind.NodeState);
        Write(ref writer, update);
        return writer.Written;
    }

    public static int WriteRelayed(RelayedState<NodeState> relayed, Span<byte> space)
    {
        var writer = new EntryWriter(space);
        writer.WriteByte((byte)EntryKind.RelayedNodeState);
        StateOrigin.Write(ref writer, relayed.Origin);
        Write(ref writer, relayed.Report);
        return writer.Written;
    }

    /// <exception cref="WireProtocolException">It has values that no node's state can have.</exception>
    public static Versioned<NodeState> Read(ref EntryReader entry)
    {
        var number = StateOrigin.ReadNumber(ref entry);
        var (draining, doubt, fences) = (entry.ReadByte(), entry.ReadByte(), entry.ReadUInt16());
        if (draining > 1 || doubt is 0 or > MaxDoubt || fences > NodeState.MaxFences)
        {
            throw new WireProtocolException(
                $"a node state has the draining flag {draining}, doubt {doubt} and {fences} fences; the allowed values are 0 or 1, 1 to "
                + $"{MaxDoubt}, and at most {NodeState.MaxFences}");
        }

        var read = ImmutableArray.CreateBuilder<Fence>(fences);
        while (read.Count < fences)
        {
            read.Add(ReadFence(ref entry));
        }

        return new(
            new NodeState(draining == 1, doubt, read.MoveToImmutable()) { Voters = entry.Remaining > 0 ? ReadVoters(ref entry) : null },
            number);
    }

    /// <exception cref="WireProtocolException">It has values that no node's state can have.</exception>
    public static RelayedState<NodeState> ReadRelayed(ref EntryReader entry) => new(StateOrigin.Read(ref entry), Read(ref entry));

    private static void Write(ref EntryWriter writer, in Versioned<NodeState> update)
    {
        var state = update.State;
        var fences = FencesIn(state).Count;
        writer.WriteUInt64(update.Number);
        writer.WriteByte(state.Draining ? (byte)1 : (byte)0);
        writer.WriteByte((byte)state.Doubt);
        writer.WriteUInt16((ushort)fences);
        foreach (var fence in state.Fences.AsSpan(0, fences))
        {
            StateOrigin.Write(ref writer, fence.Node);
            // Rounded up: it does no harm if a lease seems to end too late.
            writer.WriteUInt32((uint)Math.Clamp(Math.Ceiling(fence.LapsesIn.TotalMilliseconds), 0, MaxLapseMilliseconds));
        }

        if (state.Voters is { } report)
        {
            Write(ref writer, report);
        }
    }

    private static void Write(ref EntryWriter writer, VoterReport report)
    {
        writer.WriteUInt64((ulong)report.Voters.Number);
        writer.WriteUInt64((ulong)report.Accepted);
        writer.WriteByte((byte)report.Voters.Addresses.Length);
        foreach (var voter in report.Voters.Addresses)
        {
            writer.WriteText(voter.Host);
            writer.WriteUInt16((ushort)voter.Port);
        }
    }

    private static VoterReport ReadVoters(ref EntryReader entry)
    {
        var (number, accepted, count) = (entry.ReadUInt64(), entry.ReadUInt64(), entry.ReadByte());
        if (number > long.MaxValue || accepted > long.MaxValue || count is 0 or > VoterList.Most)
        {
            throw new WireProtocolException(
                $"a node reported the invalid voter list {number} with {count} voters; a list must have 1 to {VoterList.Most} voters");
        }

        var voters = ImmutableArray.CreateBuilder<HostPort>(count);
        while (voters.Count < count)
        {
            voters.Add(new HostPort(entry.ReadPlainText(MaxHostBytes), entry.ReadUInt16()));
        }

        return new(new VoterList((long)number, voters.MoveToImmutable()), (long)accepted);
    }

    private static int BytesOf(VoterReport? report) => report is null
        ? 0
        : (2 * sizeof(ulong)) + 1 + report.Voters.Addresses.Sum(voter => (2 * sizeof(ushort)) + Encoding.UTF8.GetByteCount(voter.Host));

    /// <summary>How many of the fences are sent, and the space that they take.</summary>
    private static (int Count, int Bytes) FencesIn(NodeState state)
    {
        var (count, bytes) = (0, 0);
        foreach (var fence in state.Fences)
        {
            var size = StateOrigin.SizeOf(fence.Node) + sizeof(uint);
            if (count == NodeState.MaxFences || bytes + size > MaxFencesBytes - BytesOf(state.Voters))
            {
                break;
            }

            count++;
            bytes += size;
        }

        return (count, bytes);
    }

    private static Fence ReadFence(ref EntryReader entry)
    {
        var node = StateOrigin.Read(ref entry);
        var lapsesIn = entry.ReadUInt32();
        return lapsesIn <= MaxLapseMilliseconds
            ? new Fence(node, TimeSpan.FromMilliseconds(lapsesIn))
            : throw new WireProtocolException($"the fence of {node} lasts {lapsesIn} ms; the maximum is {MaxLapseMilliseconds}");
    }
}
