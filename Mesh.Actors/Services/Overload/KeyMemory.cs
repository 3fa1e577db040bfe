namespace Mesh.Services;

/// <summary>Decides how many keys of one service fit into the memory of the process.</summary>
/// <param name="AvailableBytes">The memory that the heap can use.</param>
/// <param name="GetHeapBytes">Returns the size of the heap, without recent garbage.</param>
internal sealed record KeyMemory(long AvailableBytes, Func<long> GetHeapBytes)
{
    /// <summary>Fewer idle keys leave only by the <see cref="EvictionRule"/>, so that not every request must load its key.</summary>
    public const int MinCachedKeys = 2_048;

    private const int BytesPerKey = 2_048; // an actor takes about 1 KB, and is there for what it holds
    private const int BytesPerCachedKey = 32_768; // a workflow takes 5 KB, so such keys fill a sixth of the memory

    public static KeyMemory Process { get; } = new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, () =>
    {
        var collection = GC.GetGCMemoryInfo();

        // Large states can fill the heap between two collections, so only a limited part of the new objects counts as garbage.
        var currentBytes = GC.GetTotalMemory(forceFullCollection: false) - (collection.TotalAvailableMemoryBytes / 8);
        return Math.Max(collection.HeapSizeBytes - collection.FragmentedBytes, currentBytes);
    });

    /// <summary>Whether memory is short. The garbage collector needs the rest, because the keys that leave are old objects.</summary>
    public bool IsShort => GetHeapBytes() > AvailableBytes / 3;

    /// <summary>Returns the default of <c>key-limit</c>.</summary>
    public int GetKeyLimit(int keyedServices) => (int)Math.Clamp(AvailableBytes / BytesPerKey / keyedServices, 1, int.MaxValue);

    /// <summary>Returns the number of stored keys above which idle keys leave early while memory is short.</summary>
    public int GetCacheLimit(int keyedServices) =>
        (int)Math.Clamp(AvailableBytes / BytesPerCachedKey / keyedServices, MinCachedKeys, int.MaxValue);
}
