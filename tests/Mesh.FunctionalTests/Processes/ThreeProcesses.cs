using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Processes;

/// <summary>
/// Three real nodes for all tests that end or freeze some of them. Starting others for each test would take minutes.
/// </summary>
public sealed class ThreeProcesses : IAsyncLifetime
{
    private NodeProcesses _nodes = null!;

    public async Task InitializeAsync() => _nodes = await NodeProcesses.StartAsync(3);

    public async Task DisposeAsync() => await _nodes.DisposeAsync();

    /// <summary>Returns all three nodes running and granting leases to each other, whatever the last test has done to them.</summary>
    internal async Task<NodeProcesses> WholeAsync()
    {
        await _nodes.AgreeAsync();

        // A node that has just started may need longer for its first answer to another one than commands wait.
        ClientRun? verified = null;
        await Eventually.Async(
            async () => (verified = await ClientRun.Of($"{_nodes[0].Pbm} mesh verify --keys 1")).ExitCode == 0,
            () => $"{verified}",
            TimeSpan.FromMinutes(1));

        // A restarted voter is ready at once, but grants no lease for 4 s. A fault in that time can cost a healthy node its lease.
        await Task.WhenAll(Enumerable.Range(0, 3).Select(index => WaitForAllGrantsAsync(_nodes[index])));
        return _nodes;
    }

    private Task WaitForAllGrantsAsync(NodeProcess node)
    {
        string? granting = null;
        return Eventually.Async(
            async () =>
            {
                var metrics = await _nodes.Http.GetStringAsync(new Uri(node.Gateway, "/metrics"));
                granting = metrics.Split('\n').FirstOrDefault(line =>
                    line.StartsWith("mesh_lease_voters{", StringComparison.Ordinal) && line.Contains("\"granting\"", StringComparison.Ordinal));
                return granting?.Split("} ")[1].Split(' ')[0] == "3";
            },
            () => $"{node.Name}: {granting}",
            Patience);
    }
}

/// <summary>The tests that share these nodes, and run one after the other.</summary>
[CollectionDefinition(nameof(ThreeProcesses))]
public sealed class TestsOfThreeProcesses : ICollectionFixture<ThreeProcesses>;
