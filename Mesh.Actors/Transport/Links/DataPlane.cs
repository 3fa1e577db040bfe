using Mesh.FailureDetection;
using Mesh.Identity;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Telemetry;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;

namespace Mesh.Transport;

/// <summary>State and settings that all data plane connections of this node share.</summary>
internal sealed class DataPlane : IRefusingPort
{
    /// <summary>The doubt after a delay of a whole ping timeout.</summary>
    private const int OverloadDoubt = 4;

    private Hello? _self;
    private long _lastDialledAt = long.MinValue; // in ticks of monotonic time

    /// <param name="node">Provides the clock and the log.</param>
    /// <param name="options">Options of the connections.</param>
    /// <param name="leases">Granted and renewed with pings.</param>
    /// <param name="states">The states that this node and its peers publish.</param>
    /// <param name="services">Runs incoming requests.</param>
    public DataPlane(NodeContext node, DataPlaneOptions options, NodeLeases leases, StateGossip states, ServiceHosts services)
    {
        Node = node;
        Options = options;
        Leases = leases;
        States = states;
        Services = services;
        Statuses = new StatusExchange(node.Clock, StandAside, leases.IsReplica);
        RefusalLog = new RefusalLog(node.ThrottledLog);
        Limiter = new ConnectionLimiter(
            options.Links.MaxConnections, Math.Min(options.Links.MaxConnections, ConnectionLimiter.MaxUnidentified));
        Threads = new ReaderThreads(2 * options.Links.FullMesh, options.Links.BusyPoll ?? BusyPollDefault.OfThisProcess());
        Batches = new BlockedBatchMonitor(node.RequestClock) { HasReadingThreads = node.Tracker is null };
        JoinGrace = new JoinGrace(node.Clock, leases.IsReplica);
        Disputes = new CertificateDisputes(node.Clock, (2 * options.Links.ReconnectMax) + options.Links.HelloTimeout);
    }

    public NodeContext Node { get; }

    public DataPlaneOptions Options { get; }

    public NodeLeases Leases { get; }

    /// <summary>The states that this node and its peers publish.</summary>
    public StateGossip States { get; }

    public ServiceHosts Services { get; }

    public StatusExchange Statuses { get; }

    public PublishedStandAside StandAside { get; } = new();

    public TimeProvider Clock => Node.Clock;

    /// <inheritdoc cref="NodeContext.RequestClock"/>
    public TimeProvider RequestClock => Node.RequestClock;

    /// <summary>Opens a connection to a member without a socket; null to use sockets.</summary>
    public Func<MeshMember, CancellationToken, Task<ConnectionContext>>? Connect { get; init; }

    /// <summary>Runs the queued writes of connections, so that a test cluster can wait for them; null for the thread pool.</summary>
    public Action<IThreadPoolWorkItem>? Pool { get; init; }

    public ILogger Log => Node.Log;

    /// <summary>The same log, throttled, for events that may repeat in quick succession.</summary>
    public ThrottledLog ThrottledLog => Node.ThrottledLog;

    /// <summary>This node's certificate; null without TLS.</summary>
    public TlsIdentity? Identity { get; init; }

    /// <summary>Logs connections that are refused, or closed because of what was received on them.</summary>
    public RefusalLog RefusalLog { get; }

    /// <summary>The factor by which a starved replica extends its waits for other nodes; 1 with seeds, where leases set the times.</summary>
    public int ReplicaDoubt => Leases.IsReplica ? Node.LastingDoubt : 1;

    /// <summary>Whether this replica lacks so much processor time that quick checks of its peers would only add to the shortage.</summary>
    public bool IsOverloadedReplica => ReplicaDoubt >= OverloadDoubt;

    public JoinGrace JoinGrace { get; }

    /// <summary>The factor for the time limit of incoming handshakes. Before its handshake, any client could be the new member.</summary>
    public int InboundDoubt => JoinGrace.IsRunning ? Options.Detection.MaxDoubt : ReplicaDoubt;

    /// <summary>Peers that this node can't connect to because a certificate is refused.</summary>
    public CertificateDisputes Disputes { get; }

    /// <summary>Limits the connections that peers open to this node.</summary>
    public ConnectionLimiter Limiter { get; }

    /// <summary>Threads that read one connection each: enough for both directions of a full mesh.</summary>
    public ReaderThreads Threads { get; }

    /// <summary>The traffic that this node wrote.</summary>
    public WireTraffic Sent { get; } = new();

    /// <summary>The traffic that this node read.</summary>
    public WireTraffic Received { get; } = new();

    string IRefusingPort.Plane => "data";

    long IRefusingPort.Refused => RefusalLog.Count;

    /// <summary>Moves batches to other threads when a handler blocks the one that runs them.</summary>
    public BlockedBatchMonitor Batches { get; }

    /// <summary>Called when a peer reports that the cluster has removed this incarnation, with the peer's message.</summary>
    public Action<string>? OnRemoved { get; set; }

    /// <summary>The hello of this node; null until it knows its incarnation. Its <see cref="Hello.To"/> isn't used.</summary>
    public Hello? Self
    {
        get => Volatile.Read(ref _self);
        set => Volatile.Write(ref _self, value);
    }

    /// <summary>
    /// When a peer last dialled this node while it was in no cluster, as monotonic time; null for never. Such a peer takes this
    /// node for a member of its cluster, because an earlier incarnation was one.
    /// </summary>
    public TimeSpan? LastDialledAt => Volatile.Read(ref _lastDialledAt) is var ticks and not long.MinValue ? new(ticks) : null;

    /// <summary>Records that a peer dialled this node, which is in no cluster.</summary>
    public void RecordDialled() => Volatile.Write(ref _lastDialledAt, Clock.Monotonic().Ticks);

    /// <summary>Creates a hello from this node to a peer.</summary>
    public Hello HelloTo(NodeIdentity peer) =>
        (Self ?? throw new InvalidOperationException("this node's actor system has not started yet")) with { To = peer };
}
