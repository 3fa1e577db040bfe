using System.Collections.Immutable;
using Mesh.FailureDetection;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>A replica's status on the wire. Both sides of a connection send it at the start, and after each change.</summary>
/// <remarks>
/// The fields are two numbers of 64 bits, three bytes of <see cref="ReplicaProblem"/>, a byte of <see cref="Reach"/>, a flag, and two
/// lists. A list is a count of 16 bits, and that many hashes of 64 bits. A reader ignores further bytes.
/// </remarks>
/// <param name="Status">The sender's status.</param>
/// <param name="Seen">The number of the receiver's newest status that the sender had applied before it listed its held keys.</param>
/// <param name="ReachOfReceiver">What the sender knows about the connections to the receiver.</param>
internal readonly record struct StatusEntry(ReplicaStatus Status, ulong Seen, Reach ReachOfReceiver)
{
    public int Size => 1 + (2 * sizeof(ulong)) + 5 + (2 * sizeof(ushort)) + ((Status.HeldKeys.Length + Status.Unreached.Length) * sizeof(ulong));

    public static int Write(StatusEntry entry, Span<byte> space)
    {
        var writer = new EntryWriter(space);
        writer.WriteByte((byte)EntryKind.Status);
        writer.WriteUInt64(entry.Status.Number);
        writer.WriteUInt64(entry.Seen);
        writer.WriteByte((byte)entry.Status.AsideBecause);
        writer.WriteByte((byte)entry.Status.Problems);
        writer.WriteByte((byte)entry.Status.Symptoms);
        writer.WriteByte((byte)entry.ReachOfReceiver);
        writer.WriteByte(entry.Status.IsCutOff ? (byte)1 : (byte)0);
        WriteHashes(ref writer, entry.Status.HeldKeys);
        WriteHashes(ref writer, entry.Status.Unreached);
        return writer.Written;
    }

    /// <exception cref="WireProtocolException">The entry lists too many hashes, or is cut off.</exception>
    public static StatusEntry Read(ref EntryReader entry)
    {
        var (number, seen) = (entry.ReadUInt64(), entry.ReadUInt64());
        var status = new ReplicaStatus
        {
            Number = number,
            AsideBecause = (ReplicaProblem)entry.ReadByte(),
            Problems = (ReplicaProblem)entry.ReadByte(),
            Symptoms = (ReplicaProblem)entry.ReadByte(),
        };
        var reach = (Reach)entry.ReadByte();
        return new(status with { IsCutOff = entry.ReadByte() == 1, HeldKeys = ReadHashes(ref entry), Unreached = ReadHashes(ref entry) }, seen, reach);
    }

    private static void WriteHashes(ref EntryWriter writer, ImmutableArray<ulong> hashes)
    {
        writer.WriteUInt16((ushort)hashes.Length);
        foreach (var hash in hashes)
        {
            writer.WriteUInt64(hash);
        }
    }

    /// <exception cref="WireProtocolException">The list has too many hashes, or is cut off.</exception>
    private static ImmutableArray<ulong> ReadHashes(ref EntryReader entry)
    {
        var count = entry.ReadUInt16();
        if (count > ReplicaStatus.MaxHeldKeys)
        {
            throw new WireProtocolException($"a replica lists {count} running keys or unreached peers; the maximum is {ReplicaStatus.MaxHeldKeys}");
        }

        var hashes = ImmutableArray.CreateBuilder<ulong>(count);
        while (hashes.Count < count)
        {
            hashes.Add(entry.ReadUInt64());
        }

        return hashes.MoveToImmutable();
    }
}
