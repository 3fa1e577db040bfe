using System.Collections.Immutable;
using Mesh.Benchmarks.Contenders;

namespace Mesh.Benchmarks.Processes;

/// <summary>The nodes of a contender, each in its own process. They end on disposal.</summary>
internal sealed class ContenderCluster : IAsyncDisposable
{
    private const int PortsPerProcess = 10;

    private static readonly TimeSpan ReadyPatience = TimeSpan.FromSeconds(90);

    private readonly IContender _contender;
    private readonly ContenderPlace _place;
    private readonly IDisposable? _prepared;
    private NodeProcess? _caller;

    private ContenderCluster(IContender contender, ContenderPlace place)
    {
        _contender = contender;
        _place = place;
        _prepared = contender.Prepare(place);
        Nodes = [.. Enumerable.Range(0, place.Nodes)
            .Select(index => NodeProcess.Start(contender, place with { Index = index }))];
    }

    /// <summary>The processes that host keys.</summary>
    internal ImmutableArray<NodeProcess> Nodes { get; }

    /// <summary>The place of the first node.</summary>
    internal ContenderPlace Place => _place;

    /// <summary>Starts the nodes at the same time, and completes when all are ready.</summary>
    /// <exception cref="NodeFailedException">A node did not become ready.</exception>
    internal static async Task<ContenderCluster> StartAsync(
        IContender contender, int nodes, TimeSpan timeout, Tuning tuning = Tuning.Default)
    {
        var basePort = FreePorts.Next(PortsPerProcess * (nodes + 1));
        var cluster = new ContenderCluster(contender, new ContenderPlace(0, nodes, basePort, tuning, timeout));
        try
        {
            await foreach (var ready in Task.WhenEach(cluster.Nodes.Select(node => node.ReadyAsync(ReadyPatience))))
            {
                await ready; // the first failure ends the wait, because the other nodes wait for the failed one
            }

            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts another process, which hosts no keys, and completes when it is ready. Once for each cluster.</summary>
    internal async Task<NodeProcess> StartCallerAsync()
    {
        _caller = NodeProcess.Start(_contender, _place with { Index = _place.Nodes });
        await _caller.ReadyAsync(ReadyPatience);
        return _caller;
    }

    /// <summary>Sends a command to all nodes at the same time, and returns their answers.</summary>
    /// <exception cref="NodeFailedException">A node failed, ended, or did not answer in time.</exception>
    internal Task<TAnswer[]> AskAllAsync<TAnswer>(NodeCommand command, TimeSpan patience)
        where TAnswer : NodeAnswer => Task.WhenAll(Nodes.Select(node => node.AskAsync<TAnswer>(command, patience)));

    public async ValueTask DisposeAsync()
    {
        var processes = _caller is null ? Nodes : Nodes.Add(_caller);
        await Task.WhenAll(processes.Select(process => process.DisposeAsync().AsTask()));
        _prepared?.Dispose();
    }
}
