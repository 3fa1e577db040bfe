using System.Buffers.Binary;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using System.Text;
using Mesh.Primitives;

namespace Mesh.Membership;

/// <summary>
/// A hash of all states that a node has received, and one for each bucket of origins: equal if two nodes have the same states.
/// Updated with each change, so that reading it is cheap. Not thread-safe.
/// </summary>
internal sealed class StateDigest
{
    /// <summary>The number of buckets, with one bit each in a mask.</summary>
    public const int Buckets = 64;

    private const long OriginSeed = 0x4D6573684F726967; // "MeshOrig"
    private const long StateSeed = 0x4D657368576F7264;   // "MeshWord"
    private const int MaxBytes = NodeIdentity.MaxNameBytes + 128; // plus a service's name, or a number

    private readonly ulong[] _sums = new ulong[Buckets];

    /// <summary>The hash of all states.</summary>
    public ulong Whole => XxHash3.HashToUInt64(MemoryMarshal.AsBytes(_sums.AsSpan()));

    /// <summary>A copy of the sums of all buckets.</summary>
    public ulong[] Sums => [.. _sums];

    /// <summary>Returns an independent copy.</summary>
    public StateDigest Copy()
    {
        var copy = new StateDigest();
        _sums.CopyTo(copy._sums, 0);
        return copy;
    }

    /// <summary>Returns the bucket of all states from one origin.</summary>
    public static int BucketOf(NodeIdentity origin)
    {
        Span<byte> bytes = stackalloc byte[MaxBytes];
        return (int)(XxHash3.HashToUInt64(bytes[..Write(origin, bytes)], OriginSeed) % Buckets);
    }

    /// <summary>Returns the buckets that differ, as a mask with a bit for each.</summary>
    public ulong DifferingFrom(ReadOnlySpan<ulong> sums)
    {
        var mask = 0UL;
        for (var bucket = 0; bucket < Buckets; bucket++)
        {
            mask |= _sums[bucket] == sums[bucket] ? 0 : 1UL << bucket;
        }

        return mask;
    }

    /// <summary>Replaces one version of a state by another.</summary>
    /// <param name="key">The key of the state.</param>
    /// <param name="before">The previous version; 0 for none.</param>
    /// <param name="after">The new version; 0 for none.</param>
    public void Replace(in StateKey key, ulong before, ulong after)
    {
        // Sums, so that the order of the updates does not matter.
        var bucket = BucketOf(key.Origin);
        unchecked
        {
            _sums[bucket] += HashOf(key, after) - HashOf(key, before);
        }
    }

    public void Clear() => Array.Clear(_sums);

    private static ulong HashOf(in StateKey key, ulong number)
    {
        if (number == 0)
        {
            return 0;
        }

        Span<byte> bytes = stackalloc byte[MaxBytes];
        var length = Write(key.Origin, bytes);
        length += Encoding.UTF8.GetBytes(key.Service, bytes[length..]);
        return XxHash3.HashToUInt64(bytes[..length], StateSeed ^ (long)number);
    }

    private static int Write(NodeIdentity origin, Span<byte> bytes)
    {
        BinaryPrimitives.WriteInt32LittleEndian(bytes, origin.Incarnation);
        var writer = new EntryWriter(bytes[sizeof(int)..]);
        writer.WriteText(origin.Name); // fits, because CanBeRelayed is true
        return sizeof(int) + writer.Written;
    }
}
