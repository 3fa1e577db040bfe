using Mesh;

namespace Template._1;

/// <summary>Counts, for each key by itself.</summary>
[MeshService("counter")]
public interface ICounter
{
    /// <summary>Returns the count.</summary>
    [ReadOnly]
    ValueTask<int> Show(CancellationToken cancellation = default);

    /// <summary>Adds to the count, and returns it.</summary>
    ValueTask<int> Add(int by, CancellationToken cancellation = default);
}
