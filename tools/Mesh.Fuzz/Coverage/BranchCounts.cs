using System.Runtime.InteropServices;
using SharpFuzz.Common;

namespace Mesh.Fuzz.Coverage;

/// <summary>
/// Counts how often each branch of the instrumented assemblies was taken: a byte for each pair of consecutive basic blocks,
/// selected by their hash.
/// </summary>
internal sealed unsafe class BranchCounts
{
    /// <summary>The size that SharpFuzz expects.</summary>
    public const int Size = 1 << 16;

    private readonly byte* _counts = (byte*)NativeMemory.AllocZeroed(Size);

    private BranchCounts() => Trace.SharedMem = _counts;

    /// <summary>The counts of this process. Instrumented code can't run before this property has been read.</summary>
    public static BranchCounts OfThisProcess { get; } = new();

    /// <summary>Clears the counts for the next input.</summary>
    public void Clear()
    {
        new Span<byte>(_counts, Size).Clear();
        Trace.PrevLocation = 0;
    }

    /// <summary>The current counts.</summary>
    public ReadOnlySpan<byte> Counts => new(_counts, Size);
}
