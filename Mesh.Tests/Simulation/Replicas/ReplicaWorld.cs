using Mesh.Configuration;
using Mesh.Membership;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Simulation.Replicas;

/// <summary>Replicas, their network and their database in virtual time. A process that exits by itself is restarted at its address.</summary>
internal sealed class ReplicaWorld
{
    private readonly List<SimReplica> _running = [];
    private readonly Dictionary<string, SimReplica> _byHost = [];
    private readonly List<string> _exits = [];
    private int _incarnations;
    private int _hosts;

    /// <param name="safeguards">The safeguards that are on, or null for all.</param>
    public ReplicaWorld(Safeguards? safeguards = null)
    {
        Safeguards = safeguards ?? Safeguards.All;
        Database = new(Clock);
    }

    public FakeTimeProvider Clock { get; } = new();

    public Safeguards Safeguards { get; }

    public MemoryNodeTable Database { get; }

    public IReadOnlyList<SimReplica> Running => _running;

    /// <summary>The name and the reason of each process that has exited by itself.</summary>
    public IReadOnlyList<string> Exits => _exits;

    /// <summary>Whether packets between two hosts are lost.</summary>
    public Func<int, int, bool> IsPartitioned { get; set; } = (_, _) => false;

    /// <summary>The sizes of the clusters whose members agree on each other, largest first. A node that is not Up counts as 0.</summary>
    public int[] ClusterSizes =>
    [
        .. _running.GroupBy(node => node.IsUp ? string.Join(' ', node.View.Members.Select(member => member.Name).Order()) : node.Member.Name)
            .Select(cluster => cluster.First().IsUp && cluster.First().View.Members.Length == cluster.Count() ? cluster.Count() : 0)
            .OrderDescending(),
    ];

    /// <summary>Starts a process at a new address.</summary>
    public SimReplica Start(MemoryNodeTable? database = null) => Start(++_hosts, database ?? Database);

    /// <summary>Starts processes at the same time, and runs until they are in one cluster and the table is settled.</summary>
    public async Task<SimReplica[]> StartClusterAsync(int nodes)
    {
        SimReplica[] started = [.. Enumerable.Range(0, nodes).Select(_ => Start())];
        await RunAsync(seconds: Math.Max(15, nodes / 2));
        return started;
    }

    public void Kill(params IEnumerable<SimReplica> nodes)
    {
        foreach (var node in nodes.Intersect(_running).ToArray())
        {
            _running.Remove(node);
            _byHost.Remove(node.Address.Host);
        }
    }

    public async Task RunAsync(double seconds)
    {
        for (var time = TimeSpan.Zero; time.TotalSeconds < seconds; time += ReplicaBootstrap.TickInterval)
        {
            Clock.Advance(ReplicaBootstrap.TickInterval);
            foreach (var node in _running.Where(node => !node.IsPaused).ToArray())
            {
                await node.TickAsync();
            }
        }
    }

    /// <summary>Returns the process at an address if a TLS connection to it succeeds; otherwise null.</summary>
    public SimReplica? Connect(SimReplica from, HostPort to) =>
        _byHost.GetValueOrDefault(to.Host) is { IsPaused: false } peer && !IsPartitioned(from.Host, peer.Host)
        && from.Directory.TrustsCertificate(peer.Member.Name) && peer.Directory.TrustsCertificate(from.Member.Name)
            ? peer
            : null;

    public void OnExited(SimReplica node)
    {
        Kill(node);
        if (node.ExitReason is { } reason)
        {
            _exits.Add($"{node.Member.Name}: {reason}");
            Start(node.Host, node.Database);
        }
    }

    private SimReplica Start(int host, MemoryNodeTable database)
    {
        var node = new SimReplica(this, host, ++_incarnations, database);
        _running.Add(node);
        _byHost.Add(node.Address.Host, node);
        return node;
    }
}
