using System.Collections.Concurrent;
using Mesh.Keys;

namespace Mesh.Workflows;

/// <summary>Remembers which steps of one workflow have used a connection pool on this node. Thread-safe.</summary>
internal sealed class StepPools(ApplicationPools application)
{
    /// <summary>Bounds the memory if the names of steps begin with an ID.</summary>
    private const int MaxLabels = 1_000;

    private readonly ConcurrentDictionary<string, UnobservedPool?> _byLabel = new(); // null if the steps have used no pool

    public ApplicationPools Application => application;

    /// <summary>Whether this object can learn no more labels.</summary>
    public bool IsFull => _byLabel.Count >= MaxLabels;

    /// <summary>Returns whether the label is known.</summary>
    /// <param name="label">The first word of the step's name.</param>
    /// <param name="pool">Null if the steps have used no pool.</param>
    public bool TryFind(string label, out UnobservedPool? pool) => _byLabel.TryGetValue(label, out pool);

    public void Remember(string label, UnobservedPool pool)
    {
        if (_byLabel.ContainsKey(label) || !IsFull)
        {
            _byLabel[label] = pool;
        }
    }

    /// <summary>Records a step that has succeeded without a pool, unless another step with its label has used a pool.</summary>
    public void RememberNoPool(string label)
    {
        if (!_byLabel.ContainsKey(label) && !IsFull)
        {
            _byLabel.TryAdd(label, null);
        }
    }
}
