using System.IO.Hashing;
using System.Runtime.InteropServices;
using System.Text;
using Mesh.Inspection;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Administration;

/// <summary>Digests the owners of many keys into few bytes, so that nodes can compare how they would route. Pure.</summary>
internal static class OwnerDigests
{
    /// <summary>Most keys in one query.</summary>
    public const int MaxKeys = 1_000_000;

    private const int MaxBlocks = 256;
    private const int CheckEvery = 4096; // keys between two checks of the cancellation

    /// <summary>Number of keys per digest; grows with the number of keys in the query.</summary>
    public static int BlockSizeOf(int count) => Math.Max(1, (count + MaxBlocks - 1) / MaxBlocks);

    /// <summary>Returns the key with a number: 32 hex digits.</summary>
    public static string KeyOf(long seed, int number)
    {
        Span<byte> key = stackalloc byte[KeyBytes];
        WriteKey(seed, number, key);
        return Encoding.ASCII.GetString(key);
    }

    /// <summary>Computes the answer of a node that has this ring.</summary>
    /// <param name="ring">The service's ring on this node; null when it does not know the service.</param>
    /// <param name="question">The keys.</param>
    /// <param name="cancellation">Checked at intervals.</param>
    /// <exception cref="CommandFailedException">The number of keys is out of range.</exception>
    public static OwnersAnswer Of(Ring? ring, OwnersQuery question, CancellationToken cancellation)
    {
        if (question.Count is < 1 or > MaxKeys)
        {
            throw new CommandFailedException($"the query asks for {question.Count} keys; the number must be from 1 to {MaxKeys}.");
        }

        if (ring is null || ring.Members.IsEmpty)
        {
            return new([], null);
        }

        ulong[] names = [.. ring.Members.Select(member => XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(member.Name)))];
        var size = BlockSizeOf(question.Count);
        var blocks = new ulong[(question.Count + size - 1) / size];
        Span<byte> key = stackalloc byte[KeyBytes];
        for (var i = 0; i < question.Count; i++)
        {
            if (i % CheckEvery == 0)
            {
                cancellation.ThrowIfCancellationRequested();
            }

            WriteKey(question.Seed, question.From + i, key);
            ref var block = ref blocks[i / size];
            block = Mix(block ^ names[ring.OwnerAt(Ring.PositionOf(key))]);
        }

        WriteKey(question.Seed, question.From, key);
        return new(ImmutableCollectionsMarshal.AsImmutableArray(blocks), ring.Members[ring.OwnerAt(Ring.PositionOf(key))].Name);
    }

    private const int KeyBytes = 32;

    private static void WriteKey(long seed, int number, Span<byte> key)
    {
        var first = Mix((ulong)seed + ((ulong)(uint)number * 0x9E3779B97F4A7C15));
        first.TryFormat(key, out _, "x16");
        Mix(first ^ (uint)number).TryFormat(key[16..], out _, "x16");
    }

    /// <summary>Mixes the bits: each bit of the input changes half of the output.</summary>
    private static ulong Mix(ulong value) => SeededDraw.Number(value, 0);
}
