using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>
/// The optional last field of a pong, which takes the place of a <see cref="StatusEntry"/> for release 1.8: a flag that the replica stands
/// aside for a starved pool, a count of 16 bits, and that many hashes of 64 bits. Releases up to 1.7.0 ignore it.
/// </summary>
internal static class StandAsideField
{
    private const int HeadBytes = 1 + sizeof(ushort);

    public static int GetPongSize(ReplicaStatus status) => PingEntry.SizeOf([]) + PingEntry.GrantSize + 1 + StatusEntry.GetSize(status.HeldKeys);

    /// <summary>Writes a pong with this field. The pong grants no lease, because a replica is its own only voter.</summary>
    public static int WritePong((ulong SentAt, ReplicaStatus Status) pong, Span<byte> space)
    {
        var written = PingEntry.WriteAnswer((pong.SentAt, default(GrantAnswer), []), space);
        var writer = new EntryWriter(space[written..]);
        writer.WriteByte(pong.Status.StandsAside ? (byte)1 : (byte)0);
        StatusEntry.WriteHeldKeys(ref writer, pong.Status.HeldKeys);
        return written + writer.Written;
    }

    /// <summary>Reads the rest of a pong, after <see cref="PingEntry.ReadGrant"/>; null if the pong lacks this field.</summary>
    /// <exception cref="WireProtocolException">The field lists too many keys, or is cut off.</exception>
    public static ReplicaStatus? Read(ref EntryReader entry)
    {
        if (entry.Remaining < HeadBytes)
        {
            return null;
        }

        var cause = entry.ReadByte() == 1 ? ReplicaProblem.ThreadPoolStarved : ReplicaProblem.None;
        return new() { AsideBecause = cause, HeldKeys = StatusEntry.ReadHeldKeys(ref entry) };
    }
}
