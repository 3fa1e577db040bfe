using System.Collections.Immutable;
using Mesh.Background;
using Mesh.Keys;
using Mesh.Primitives;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.TestKit;

/// <summary>Starts, stops and kills the nodes of a test cluster, and waits until the other nodes have noticed each change.</summary>
internal sealed class ClusterNodes(NodeFactory factory, ClusterWaits waits, MeshTestOptions options)
{
    /// <summary>Nodes block threads while they start, and above its minimum the pool adds only one or two threads a second.</summary>
    private const int MinThreads = 64;

    /// <summary>How long services may take, in real time, to finish when their node stops.</summary>
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(1);

    private ImmutableList<MeshTestNode> _killed = [];
    private MeshTestNode? _client;

    /// <summary>The latest node of each name, whether or not it is running. The client's node is not included.</summary>
    public ImmutableArray<MeshTestNode> All { get; private set; } = [];

    public IReadOnlyList<MeshTestNode> Running => [.. All.Where(node => node.IsRunning)];

    /// <summary>The node that offers no services, and sends the test's requests.</summary>
    public MeshTestNode Client => _client ?? throw new InvalidOperationException("The cluster has not started.");

    public MeshTestNode[] RunningWithClient => [.. Running, Client];

    /// <summary>Whether every running node has a store that the test has chosen.</summary>
    public bool UseTestStore => RunningWithClient.All(factory.HasStoreOfTest);

    public MeshTestNode Find(string name) => Running.FirstOrDefault(node => node.Name == name)
        ?? throw new ArgumentException($"No node named '{name}' is running. Running nodes: {string.Join(", ", Running)}.", nameof(name));

    public async Task StartAllAsync(int count)
    {
        PoolMinimum.Process.Raise(MinThreads);
        All = [.. Enumerable.Range(1, count).Select(number => factory.Create(number))];
        _client = factory.CreateClient();
        _client.Services.GetRequiredService<TypedClient>().SendMessages =
            (write, options, context, cancellationToken) => GetSender().SendAsync(write, options, context, cancellationToken);
        _client.Services.GetRequiredService<TypedClient>().ReadJob = (service, id, context, cancellationToken) => Running is [var first, ..]
            ? first.Services.GetRequiredService<TypedClient>().ReadJob(service, id, context, cancellationToken)
            : throw new InvalidOperationException("Cannot find a job, because no node is running. Call StartNode first.");
        _client.Services.GetRequiredService<TypedClient>().EndJob = (service, id, context, cancellationToken) => Running is [var first, ..]
            ? first.Services.GetRequiredService<TypedClient>().EndJob(service, id, context, cancellationToken)
            : throw new InvalidOperationException("Cannot cancel a job, because no node is running. Call StartNode first.");
        await Task.WhenAll(All.Append(_client).Select(StartHostAsync)).ConfigureAwait(false);
        await WaitUntilHealthyAsync("startup").ConfigureAwait(false);
    }

    /// <summary>Restarts the node with the given name, or adds a node if the name is null.</summary>
    public async Task<MeshTestNode> StartAsync(string? name)
    {
        var number = name is null ? All.Length + 1 : GetStoppedNodeNumber(name);
        if (name is not null)
        {
            await StopHostsAsync(All[number - 1]).ConfigureAwait(false); // a node that stopped itself still has a host
        }

        var node = factory.Create(number);
        All = name is null ? All.Add(node) : All.SetItem(number - 1, node);
        await StartHostAsync(node).ConfigureAwait(false);
        await WaitUntilHealthyAsync($"the start of {node.Name}").ConfigureAwait(false);
        return node;
    }

    public async Task StopAsync(string name)
    {
        await StopHostsAsync(Find(name)).ConfigureAwait(false);
        await WaitUntilHealthyAsync($"the shutdown of {name}").ConfigureAwait(false);
    }

    public Task KillAsync(string name)
    {
        var node = Find(name);
        node.Kill();
        ImmutableInterlocked.Update(ref _killed, killed => killed.Add(node));
        return WaitAsync();

        async Task WaitAsync()
        {
            await node.LeasesEnded.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // without a store, the leases expire in time
            await WaitUntilHealthyAsync($"the crash of {name}").ConfigureAwait(false);
        }
    }

    public async Task StopAllAsync()
    {
        await StopHostsAsync([.. All, .. _client is { } client ? [client] : Array.Empty<MeshTestNode>()]).ConfigureAwait(false);
        foreach (var killed in _killed)
        {
            await killed.ReleaseAfterKillAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Returns the sender of a running node, which stores the client's durable messages. The client's node has no store.</summary>
    private InboxSender GetSender() => Running is [var first, ..]
        ? first.Services.GetRequiredService<InboxSender>()
        : throw new InvalidOperationException("Cannot send durable messages, because no node is running. Call StartNode first.");

    private async Task StartHostAsync(MeshTestNode node)
    {
        using var timeout = new CancellationTokenSource(options.Timeout, options.StartClock);
        try
        {
            await Task.Run(node.StartAsync).WaitAsync(timeout.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException exception) when (exception.CancellationToken == timeout.Token)
        {
            throw waits.CreateTimeout($"The node {node.Name} did not start. It was waiting for {node.StartProgress.Describe()}.");
        }
    }

    private async Task StopHostsAsync(params MeshTestNode[] nodes)
    {
        // Drain before the cluster clock advances. Otherwise, the shutdown would time out before services have saved their state.
        Task drains = Task.WhenAll(nodes.Select(node => node.DrainAsync()));
        await drains.WaitAsync(DrainTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var stops = nodes.Select(node => (node.Name, Task: Task.Run(node.StopAsync))).ToArray();
        await waits.AdvanceUntilAsync(DescribeRunningNodes, "the request to stop").ConfigureAwait(false);
        await Task.WhenAll(stops.Select(stop => stop.Task)).ConfigureAwait(false);

        string? DescribeRunningNodes()
        {
            var running = stops.Where(stop => !stop.Task.IsCompleted).Select(stop => stop.Name).ToArray();
            return running.Length == 0
                ? null
                : $"These nodes did not stop: {string.Join(", ", running)}. Check for a service that blocks in StopAsync or Dispose.";
        }
    }

    private Task WaitUntilHealthyAsync(string change) =>
        waits.AdvanceUntilAsync(() => ClusterHealth.DescribePending(RunningWithClient), change);

    private int GetStoppedNodeNumber(string name)
    {
        var number = Enumerable.Range(1, All.Length).FirstOrDefault(number => NodeFactory.NameOf(number) == name);
        if (number == 0 || All[number - 1].IsRunning)
        {
            throw new ArgumentException(
                $"Cannot restart '{name}': the node is still running, or has never existed. To add a new node, omit the name.",
                nameof(name));
        }

        return number;
    }
}
