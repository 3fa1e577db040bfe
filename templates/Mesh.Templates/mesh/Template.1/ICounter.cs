using Mesh;

namespace Template._1;

/// <summary>The contract of the counter service. Each key has its own count.</summary>
[MeshService("counter")]
public interface ICounter
{
    /// <summary>Returns the count.</summary>
    [ReadOnly]
    ValueTask<int> Show(CancellationToken cancellation = default);

    /// <summary>Adds to the count, and returns the new count.</summary>
    ValueTask<int> Add(int by, CancellationToken cancellation = default);
}
