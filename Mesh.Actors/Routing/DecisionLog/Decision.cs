using System.Runtime.InteropServices;

namespace Mesh.Routing;

/// <summary>A recorded routing decision: 64 bytes that, together with its epoch, reproduce the choice.</summary>
[StructLayout(LayoutKind.Sequential, Size = Bytes)]
internal struct Decision
{
    /// <summary>The size of a decision.</summary>
    public const int Bytes = 64;

    /// <summary>The monotonic time of the decision, in ticks.</summary>
    public long At;

    /// <summary>The key's position; without a key, the request's number.</summary>
    public ulong Position;

    /// <summary>A bit for each member that must not get the request again.</summary>
    public ulong Tried;

    /// <inheritdoc cref="CandidateSnapshot.Barred"/>
    public ulong Barred;

    /// <inheritdoc cref="CandidateSnapshot.Doubted"/>
    public ulong Doubted;

    /// <inheritdoc cref="CandidateSnapshot.Full"/>
    public ulong Full;

    /// <summary>The table that the member was chosen from: <see cref="DecisionEpoch.Number"/>.</summary>
    public int Epoch;

    /// <summary>The <see cref="Sum"/> of the other fields; 0 in an empty slot.</summary>
    public uint Checksum;

    /// <summary>The chosen member; -1 for none.</summary>
    public short Member;

    /// <summary>The number of the attempt, from 1; at most 255.</summary>
    public byte Attempt;

    /// <summary>The rule that chose the member.</summary>
    public RouteRule Rule;

    /// <summary>Further facts about the decision.</summary>
    public DecisionFlags Flags;

    /// <summary>A checksum of all other fields; never 0.</summary>
    public readonly uint Sum()
    {
        var small = ((ulong)(uint)Epoch << 32) | ((ulong)(ushort)Member << 16) | ((ulong)Attempt << 8) | (byte)Rule;

        // Odd factors without a pattern: small differences in two fields do not cancel out.
        var sum = ((ulong)At * 0x9E3779B97F4A7C15)
            + (Position * 0xBF58476D1CE4E5B9)
            + (Tried * 0x94D049BB133111EB)
            + (Barred * 0xD6E8FEB86659FD93)
            + (Doubted * 0xC2B2AE3D27D4EB4F)
            + (Full * 0x165667B19E3779F9)
            + (small * 0x27D4EB2F165667C5)
            + ((ulong)Flags * 0xFF51AFD7ED558CCD);
        return (uint)(sum >> 32) | 1;
    }
}

/// <summary>Further facts about a decision.</summary>
[Flags]
internal enum DecisionFlags : byte
{
    /// <summary>Nothing.</summary>
    None = 0,

    /// <summary>The request has a key.</summary>
    Keyed = 1,

    /// <summary>See <see cref="Route.UsedPeerState"/>.</summary>
    UsedPeerState = 2,
}
