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

    /// <summary>Returns all three nodes running, whatever the last test has done to them.</summary>
    internal async Task<NodeProcesses> WholeAsync()
    {
        await _nodes.AgreeAsync();

        // A node that has just started may need longer for its first answer to another one than commands wait.
        ClientRun? verified = null;
        await Eventually.Async(
            async () => (verified = await ClientRun.Of($"{_nodes[0].Pbm} mesh verify --keys 1")).ExitCode == 0,
            () => $"{verified}",
            TimeSpan.FromMinutes(1));
        return _nodes;
    }
}

/// <summary>The tests that share these nodes, and run one after the other.</summary>
[CollectionDefinition(nameof(ThreeProcesses))]
public sealed class TestsOfThreeProcesses : ICollectionFixture<ThreeProcesses>;
