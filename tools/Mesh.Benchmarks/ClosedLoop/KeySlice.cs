namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>The keys of the <see cref="Workload"/> that a load uses.</summary>
/// <param name="First">The index of the first key.</param>
/// <param name="Count">The number of keys.</param>
internal readonly record struct KeySlice(int First, int Count)
{
    internal static KeySlice All => new(0, Workload.KeyCount);
}
