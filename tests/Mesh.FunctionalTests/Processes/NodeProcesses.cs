using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Processes;

/// <summary>The nodes of one cluster, each in its own process. One that has ended is started again, as in a deployment.</summary>
internal sealed class NodeProcesses : IAsyncDisposable
{
    /// <summary>The configuration file of a node that gets no other.</summary>
    public static readonly string Usual = Path.Combine(AppContext.BaseDirectory, "hocon", "node.conf");

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly TemporaryFile _settings;
    private readonly NodePorts[] _ports;
    private readonly string? _certificates;
    private readonly NodeProcess?[] _nodes;

    private NodeProcesses(int count, string? certificates, string hocon)
    {
        _ports = [.. Enumerable.Range(0, count).Select(_ => NodePorts.Free())];
        _nodes = new NodeProcess?[count];
        _certificates = certificates;
        _settings = new($"{BusyMachine.Limits}\nmesh.drain.announce = 0ms\n{hocon}"); // there is no load balancer to wait for
    }

    public HttpClient Http { get; } = new(new SocketsHttpHandler { MaxConnectionsPerServer = 512 });

    public NodeProcess this[int index] => _nodes[index]!;

    /// <summary>Creates nodes without starting them. All are seeds.</summary>
    public static NodeProcesses Of(int count, string? certificates = null, string hocon = "") => new(count, certificates, hocon);

    /// <summary>Starts nodes, and completes when they are one cluster.</summary>
    public static async Task<NodeProcesses> StartAsync(int count, string? certificates = null, string hocon = "")
    {
        var processes = Of(count, certificates, hocon);
        try
        {
            await processes.AgreeAsync();
            return processes;
        }
        catch
        {
            await processes.DisposeAsync(); // or they would outlive the test
            throw;
        }
    }

    /// <summary>
    /// Starts those of these nodes that do not run; all of them without an argument. Completes when they are ready, and report
    /// one cluster and the same ring with all of them on it.
    /// </summary>
    /// <returns>The cluster's id.</returns>
    public async Task<string> AgreeAsync(params int[] nodes)
    {
        var wanted = nodes is [] ? [.. Enumerable.Range(0, _nodes.Length)] : nodes;
        var (cluster, seen) = ("", "");
        await Eventually.Async(
            async () =>
            {
                foreach (var index in wanted)
                {
                    await RunsAsync(index);
                }

                foreach (var node in wanted.Select(index => this[index]))
                {
                    if (node.HasEnded || !await node.IsReadyAsync(Http))
                    {
                        seen = $"{node.Name} is not ready: {node.Output}";
                        return false;
                    }
                }

                var members = await Task.WhenAll(wanted.Select(index => this[index].MembersAsync(Http)));
                var rings = await Task.WhenAll(wanted.Select(index => this[index].RingAsync(Http, "echo")));
                seen = string.Join("; ", members.Zip(rings).Select(
                    one => $"{one.First.Cluster} {string.Join(',', one.First.Up)} {one.Second.Digest} {string.Join(',', one.Second.Members)}"));
                cluster = members[0].Cluster!;
                return members.All(one => one.Cluster == cluster && one.Up.Length == wanted.Length)
                    && rings.All(ring => ring.Digest == rings[0].Digest && ring.Members.Length == wanted.Length);
            },
            () => seen,
            Patience);
        return cluster;
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        foreach (var node in _nodes.OfType<NodeProcess>())
        {
            await node.DisposeAsync();
        }

        _settings.Dispose();
    }

    private async Task RunsAsync(int index)
    {
        if (_nodes[index] is { HasEnded: false })
        {
            return;
        }

        if (_nodes[index] is { } ended)
        {
            await ended.DisposeAsync();
        }

        _nodes[index] = NodeProcess.Start(
            $"node{index + 1}", _ports[index], _ports, _certificates, ["--config", Usual, "--config", _settings.Path]);
    }
}
