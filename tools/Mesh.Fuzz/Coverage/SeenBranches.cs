using System.Numerics;
using System.Runtime.InteropServices;

namespace Mesh.Fuzz.Coverage;

/// <summary>The branches that inputs have taken so far, and roughly how often: 1, 2, 3, 4, 8, 16, 32 or 128 times.</summary>
internal sealed class SeenBranches
{
    private const byte All = byte.MaxValue;

    private readonly byte[] _seen = new byte[BranchCounts.Size];

    /// <summary>The number of branches that were taken.</summary>
    public int Count { get; private set; }

    /// <summary>Whether the counts have something that was not seen before.</summary>
    public bool HasNew(ReadOnlySpan<byte> counts)
    {
        var words = MemoryMarshal.Cast<byte, ulong>(counts);
        for (var word = 0; word < words.Length; word++)
        {
            if (words[word] != 0 && HasNewAt(counts, word * sizeof(ulong)))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Adds what several runs of one input have in common. Branches that differ between the runs are ignored from then on.
    /// </summary>
    /// <returns>Whether this added anything.</returns>
    public bool Add(IReadOnlyList<byte[]> runs)
    {
        var isNew = false;
        for (var at = 0; at < _seen.Length; at++)
        {
            var bucket = BucketOf(runs[0][at]);
            if (runs.Any(run => BucketOf(run[at]) != bucket))
            {
                _seen[at] = All;
            }
            else if ((bucket & ~_seen[at]) != 0)
            {
                Count += _seen[at] == 0 ? 1 : 0;
                _seen[at] |= bucket;
                isNew = true;
            }
        }

        return isNew;
    }

    private bool HasNewAt(ReadOnlySpan<byte> counts, int start)
    {
        for (var at = start; at < start + sizeof(ulong); at++)
        {
            if ((BucketOf(counts[at]) & ~_seen[at]) != 0)
            {
                return true;
            }
        }

        return false;
    }

    private static byte BucketOf(byte count) => count switch
    {
        0 => 0,
        <= 3 => (byte)(1 << (count - 1)),
        >= 128 => 1 << 7,
        _ => (byte)(1 << Math.Min(6, BitOperations.Log2(count) + 1)),
    };
}
