using System.Collections.Immutable;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>
/// The optional last field of a pong: a flag, a count of 16 bits, and that many hashes of 64 bits. Releases up to 1.7.0 ignore it.
/// </summary>
internal static class StandAsideField
{
    private const int HeadBytes = 1 + sizeof(ushort);

    public static int GetPongSize(StandAsideReport report) =>
        PingEntry.SizeOf([]) + PingEntry.GrantSize + HeadBytes + (report.RunningMail.Length * sizeof(ulong));

    /// <summary>Writes a pong with this field. The pong grants no lease, because a replica is its own only voter.</summary>
    public static int WritePong((ulong SentAt, StandAsideReport Report) pong, Span<byte> space)
    {
        var written = PingEntry.WriteAnswer((pong.SentAt, default(GrantAnswer), []), space);
        var writer = new EntryWriter(space[written..]);
        writer.WriteByte(pong.Report.StandsAside ? (byte)1 : (byte)0);
        writer.WriteUInt16((ushort)pong.Report.RunningMail.Length);
        foreach (var hash in pong.Report.RunningMail)
        {
            writer.WriteUInt64(hash);
        }

        return written + writer.Written;
    }

    /// <summary>Reads the rest of a pong, after <see cref="PingEntry.ReadGrant"/>; null if the pong lacks this field.</summary>
    /// <exception cref="WireProtocolException">The field lists too many keys, or is cut off.</exception>
    public static StandAsideReport? Read(ref EntryReader entry)
    {
        if (entry.Remaining < HeadBytes)
        {
            return null;
        }

        var (standsAside, count) = (entry.ReadByte() == 1, entry.ReadUInt16());
        if (count > StandAsideReport.MaxKeys)
        {
            throw new WireProtocolException($"a pong lists {count} running keys; the maximum is {StandAsideReport.MaxKeys}");
        }

        var hashes = ImmutableArray.CreateBuilder<ulong>(count);
        while (hashes.Count < count)
        {
            hashes.Add(entry.ReadUInt64());
        }

        return new(standsAside, hashes.MoveToImmutable());
    }
}
