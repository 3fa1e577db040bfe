namespace Mesh.Tests.Support;

/// <summary>A class fixture that keeps test clusters from one test to the next. Mesh.Workflows.Tests compiles this file too.</summary>
public class SharedClusters : IAsyncLifetime
{
    private readonly Dictionary<object, (MeshTestCluster Cluster, IReadOnlyList<MeshTestNode> Nodes)> _clusters = [];

    /// <summary>Returns a cluster without data. Starts one at first, and after a test has started or stopped a node.</summary>
    /// <param name="configuration">Equal for all calls whose clusters have the same services and settings.</param>
    /// <param name="start">Starts a cluster, which must not use objects of a single test.</param>
    public async Task<MeshTestCluster> GetAsync(object configuration, Func<Task<MeshTestCluster>> start)
    {
        if (_clusters.TryGetValue(configuration, out var known))
        {
            if (known.Cluster.Nodes.SequenceEqual(known.Nodes))
            {
                await known.Cluster.ResetAsync();
                return known.Cluster;
            }

            _clusters.Remove(configuration);
            await known.Cluster.DisposeAsync();
        }

        var cluster = await start();
        _clusters[configuration] = (cluster, cluster.Nodes);
        return cluster;
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_clusters.Values.Select(known => known.Cluster.DisposeAsync().AsTask()));
}
