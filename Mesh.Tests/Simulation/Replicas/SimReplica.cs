using Akka.Actor;
using Akka.Cluster;
using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Storage;
using Mesh.Telemetry;
using Microsoft.Extensions.Logging.Abstractions;

namespace Mesh.Tests.Simulation.Replicas;

/// <summary>One process in replica mode: the real bootstrap and table watcher, on a <see cref="MembershipModel"/> instead of Akka.</summary>
internal sealed class SimReplica : IBootstrapNode, IClusterControl, IAsyncDisposable
{
    public const string Service = "cart";

    private static readonly TimeSpan GiveUpAfter = TimeSpan.FromSeconds(20);

    private readonly ReplicaWorld _world;
    private readonly NodeTableWatcher _watcher;
    private readonly ReplicaBootstrap _bootstrap;
    private readonly Queue<(HostPort From, BootstrapMessage Message)> _inbox = [];
    private int _ticks;

    public SimReplica(ReplicaWorld world, int host, int incarnation, MemoryNodeTable database)
    {
        (_world, Host, Database, Table) = (world, host, database, database.Connect());
        Address = new($"10.0.0.{host}", 4053);
        Member = new(
            $"replica-{incarnation}", new(new Address("akka.ssl.tcp", "mesh", Address.Host, Address.Port), incarnation),
            MemberStatus.Joining, Reachable: true, [NodeRoles.Replica], [Service], Weight: 1, DataPort: 4054, Voter: false, "1.0.0");
        Context = new(Member.Name, world.Clock, NullLogger.Instance, world.Safeguards);
        Directory = new(world.Clock, world.Safeguards);
        Membership = new(this, world);

        var unjoined = new NodeRow(Member.Identity.ToString(), Address.ToString(), Cluster: null, [Service]) { CertificateHash = Member.Name };
        var membership = new TableMembership(() => View, () => NodeRows.DescribeReplica(unjoined, View, ClusterId, IsLeaving), Directory);
        var monitor = new SharingMonitor(Sharing, Context);
        monitor.Start();
        _watcher = new(Table, new(world.Clock), monitor, Context, membership, world.Clock);
        _bootstrap = new(this, this, Directory, Context, new(1, 1, "", [Address], Member.Name, Address, incarnation), GiveUpAfter);
    }

    public int Host { get; }

    public HostPort Address { get; }

    public MeshMember Member { get; }

    public MemoryNodeTable Database { get; }

    /// <summary>This process's connection to <see cref="Database"/>.</summary>
    public MemoryNodeTable Table { get; }

    public NodeContext Context { get; }

    public NodeDirectory Directory { get; }

    public StoreSharing Sharing { get; } = new();

    public MembershipModel Membership { get; }

    public bool IsPaused { get; set; }

    public bool IsLeaving { get; private set; }

    /// <summary>Why the process exits; null if it does not, or if it was killed or stopped.</summary>
    public string? ExitReason { get; private set; }

    public bool IsUp => View.Self?.Status == MemberStatus.Up;

    public ClusterId? ClusterId { get; private set; }

    public MeshView View { get; private set; } = MeshView.Empty;

    public TimeSpan? LastDialledAt => null;

    TimeSpan? IClusterControl.StableAfter => MembershipModel.StableAfter;

    /// <summary>The addresses that this process has sent bootstrap queries to.</summary>
    public HashSet<HostPort> Asked { get; } = [];

    public string? WaitsFor { get; set; }

    public async Task TickAsync()
    {
        const int TicksPerRound = 4;
        View = Membership.Tick();
        if (_ticks++ % TicksPerRound == 0)
        {
            await _watcher.UpdateAsync();
        }

        while (_inbox.TryDequeue(out var received))
        {
            _bootstrap.Receive(received.From, received.Message);
        }

        _bootstrap.Tick();
        if (IsLeaving && Membership.HasLeft)
        {
            await DisposeAsync();
            _world.OnExited(this);
        }
    }

    /// <summary>Begins a graceful shutdown.</summary>
    public void Stop()
    {
        IsLeaving = true;
        Membership.Leave();
    }

    /// <summary>Deletes the row, as a process does when it exits by itself.</summary>
    public ValueTask DisposeAsync() => _watcher.DisposeAsync();

    public bool IsSuspect(MeshMember member) => Membership.IsSuspect(member);

    public void Enter(ClusterId cluster) => ClusterId = cluster;

    public void End(int exitCode, string why)
    {
        ExitReason ??= why;
        IsLeaving = true;
        Membership.DownSelf();
    }

    void IClusterControl.Leave(int exitCode, string why)
    {
        ExitReason ??= why;
        Stop();
    }

    bool IClusterControl.HasSeenGossip(MeshMember member) => Membership.IsKnownTo(member);

    void IClusterControl.Send(HostPort node, BootstrapMessage message)
    {
        if (message is ClusterQuery)
        {
            Asked.Add(node);
        }

        _world.Connect(this, node)?._inbox.Enqueue((Address, message));
    }

    void IClusterControl.Join(HostPort member) => Membership.Join(member == Address ? this : _world.Connect(this, member));

    void IClusterControl.Down(Address member) => Membership.Down(member);
}
