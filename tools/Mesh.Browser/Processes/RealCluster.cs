using System.Collections.Immutable;
using Mesh.Faults.Networks;
using Mesh.Faults.Processes;

namespace Mesh.Browser.Processes;

/// <summary>Three nodes in processes of their own.</summary>
internal sealed class RealCluster : IAsyncDisposable
{
    private static readonly TimeSpan StartPatience = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan BetweenRequests = TimeSpan.FromMilliseconds(20);

    private readonly CancellationTokenSource _stopping = new();
    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(2) };
    private readonly string _folder = Directory.CreateTempSubdirectory("mesh-browser").FullName;
    private readonly NodeProgram _program;
    private Task _load = Task.CompletedTask;

    private RealCluster(Func<ImmutableArray<NodeAddress>, NodeProgram> program)
    {
        var addresses = Enumerable.Range(1, 3).Select(new LoopbackNetwork().AddressOf).ToImmutableArray();
        _program = program(addresses);
        var setup = new NodeSetup(_folder, string.Join(',', addresses.Select(address => address.Seed)), "");
        Nodes = [.. addresses.Select((address, index) => new RealNode($"node{index + 1}", address, setup, _program))];
    }

    internal ImmutableArray<RealNode> Nodes { get; }

    /// <summary>Starts <c>Mesh.Node</c>, with a light load.</summary>
    internal static async Task<RealCluster> StartAsync()
    {
        var cluster = await StartAsync(_ => NodeProgram.Node);
        cluster._load = cluster.SendAsync();
        return cluster;
    }

    /// <summary>Starts a program, which may depend on the addresses of all nodes.</summary>
    internal static async Task<RealCluster> StartAsync(Func<ImmutableArray<NodeAddress>, NodeProgram> program)
    {
        var cluster = new RealCluster(program);
        foreach (var node in cluster.Nodes)
        {
            node.Start();
        }

        try
        {
            await Task.WhenAll(cluster.Nodes.Select(cluster.ReadyAsync));
            return cluster;
        }
        catch (OperationCanceledException)
        {
            await cluster.DisposeAsync(); // or the processes would outlive the run
            throw;
        }
    }

    /// <summary>Completes when a node accepts requests.</summary>
    internal async Task ReadyAsync(RealNode node)
    {
        using var patience = new CancellationTokenSource(StartPatience);
        while (!await IsReadyAsync(node))
        {
            await Task.Delay(Look, patience.Token);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _load;
        foreach (var node in Nodes)
        {
            await node.DisposeAsync();
        }

        _http.Dispose();
        _stopping.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private async Task<bool> IsReadyAsync(RealNode node)
    {
        try
        {
            using var answer = await _http.GetAsync(new Uri(node.Gateway, _program.ReadyPath));
            return answer.IsSuccessStatusCode;
        }
        catch (Exception fault) when (fault is HttpRequestException or TaskCanceledException)
        {
            return false;
        }
    }

    private async Task SendAsync()
    {
        for (var key = 0; !_stopping.IsCancellationRequested; key++)
        {
            try
            {
                using var body = new StringContent("hello");
                using var answer = await _http.PostAsync(new Uri(Nodes[1].Gateway, $"/v1/services/echo/{key}"), body, _stopping.Token);
                await Task.Delay(BetweenRequests, _stopping.Token);
            }
            catch (Exception fault) when (fault is HttpRequestException or TaskCanceledException)
            {
                // the page shows what happens to them
            }
        }
    }
}
