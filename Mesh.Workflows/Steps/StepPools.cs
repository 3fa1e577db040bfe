using System.Collections.Concurrent;
using Mesh.Persistence;

namespace Mesh.Workflows;

/// <summary>Remembers which steps of one workflow have taken a connection pool from their services on this node. Thread-safe.</summary>
internal sealed class StepPools(ApplicationPools application)
{
    /// <summary>Bounds the memory if the names of steps begin with an ID.</summary>
    private const int MaxLabels = 1_000;

    private readonly ConcurrentDictionary<string, UnobservedPool> _byLabel = new();

    public ApplicationPools Application => application;

    /// <param name="label">The first word of the step's name.</param>
    public UnobservedPool? Find(string label) => _byLabel.GetValueOrDefault(label);

    public void Remember(string label, UnobservedPool pool)
    {
        if (_byLabel.Count < MaxLabels)
        {
            _byLabel[label] = pool;
        }
    }
}
