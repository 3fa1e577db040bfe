using System.Diagnostics.Metrics;
using Mesh.Background;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Services;
using Mesh.Storage;
using Mesh.TestKit.Actors;
using Mesh.TestKit.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh;

/// <summary>One node of a <see cref="MeshTestCluster"/>. A restarted node is represented by a new object.</summary>
public sealed class MeshTestNode
{
    private readonly IHost _host;
    private readonly NodeParts _parts;
    private volatile MailSweep? _sweep; // cached, because the host may be disposed of during a read
    private volatile StoreConnection? _connection;
    private volatile StoreHealth? _health;
    private volatile ServiceHosts? _hosts;
    private volatile NodeWorkers? _workers;
    private volatile CheckingAuthority? _authority;
    private int _hasEnded;

    internal MeshTestNode(string name, int port, IHost host, NodeParts parts, StartProgress progress) =>
        (Name, Port, _host, _parts, StartProgress) = (name, port, host, parts, progress);

    /// <summary>The name of the node: <c>node1</c>, <c>node2</c>, and so on.</summary>
    public string Name { get; }

    /// <summary>The dependency injection container of the node's host.</summary>
    public IServiceProvider Services => _host.Services;

    /// <summary>A client that sends requests from this node.</summary>
    public MeshClient Client => Services.GetRequiredService<MeshClient>();

    /// <summary>This node's view of the cluster.</summary>
    public IMeshState State => Services.GetRequiredService<IMeshState>();

    /// <summary>Whether the node is running. The value is false after the node was stopped or killed, or has shut itself down.</summary>
    public bool IsRunning => _hasEnded == 0 && Runtime.Lifecycle.ShutdownReason is null;

    /// <summary>Completes when the jobs of a killed node can run again. A test need not move its clock for that.</summary>
    internal Task LeasesEnded { get; private set; } = Task.CompletedTask;

    internal int Port { get; }

    internal StartProgress StartProgress { get; }

    internal MeshRuntime Runtime => Services.GetRequiredService<MeshRuntime>();

    /// <summary>Whether undelivered events wait in the node's memory instead of in a store.</summary>
    internal bool HasEventsInMemory => Services.GetRequiredService<NodeTopics>() is { Mail.IsEmpty: false } or { Transient.HasUnsentEvents: true };

    /// <summary>The node's store; null if it has none, or is not running. A slow database opens after the host has started.</summary>
    internal StateStore? Store => _hasEnded == 0 && _connection is { IsOpen: true } connection ? connection.Store : null;

    /// <summary>The <see cref="Store"/> if it is SQLite or PostgreSQL; otherwise null.</summary>
    internal StateStore? ExternalStore => _connection is { Provider.CompletesSynchronously: false } ? Store : null;

    /// <summary>The node's search for due work; null if the node is not running.</summary>
    internal MailSweep? Sweep => _hasEnded == 0 ? _sweep : null;

    /// <summary>Whether the node runs no messages yet, because it checks in real time whether another cluster uses its store.</summary>
    internal bool IsCheckingStore => Store is not null && _connection!.Sharing.Status.MustWait;

    /// <summary>Whether the node waits for SQLite or PostgreSQL.</summary>
    internal bool IsStoreBusy => ExternalStore is { } store && (store.IsBusy || _authority is { IsBusy: true });

    internal long Commits => (_health?.Commits.All.Sum(commits => commits.Count) ?? 0) + (_workers?.EndedRuns ?? 0);

    /// <summary>The services whose stored messages and reminders can run.</summary>
    internal IEnumerable<string> StoredServices =>
        _hosts?.Keyed.Where(host => host.Definition.IsDurable).Select(host => host.Definition.Name).Where(name => !HoldsMail(name)) ?? [];

    /// <summary>Whether this node runs, and has paused the messages and reminders of a service.</summary>
    internal bool HoldsMail(string service) => _hasEnded == 0 && _connection?.Pauses.HoldsMail(service) == true;

    /// <inheritdoc/>
    public override string ToString() => Name;

    internal async Task StartAsync()
    {
        await _host.StartAsync().ConfigureAwait(false);
        (_connection, _hosts) = (Runtime.Connection, Runtime.Services);
        _workers = Services.GetRequiredService<NodeWorkers>();
        (_sweep, _health) = (Services.GetRequiredService<MailSweep>(), Services.GetRequiredService<StoreHealth>());
        _authority = Services.GetRequiredService<IStateAuthority>() as CheckingAuthority;
    }

    /// <summary>Releases what would outlive the cluster, because the host of a killed node is never disposed of.</summary>
    internal async Task ReleaseAfterKillAsync()
    {
        if (_connection is { Provider.CompletesSynchronously: false } connection)
        {
            await connection.DisposeAsync().ConfigureAwait(false); // the next cluster on that database must not find the node
        }

        // Akka.Remote's cache and the meters would keep the whole cluster in memory.
        Services.GetRequiredService<ResolveCacheRelease>().Release();
        if (!_parts.HasMetersOfTest)
        {
            Services.GetRequiredService<IMeterFactory>().Dispose();
        }
    }

    /// <summary>Ends the node as SIGKILL does: none of its code runs any more, and other nodes get no notice.</summary>
    internal void Kill()
    {
        _hasEnded = 1;
        LeasesEnded = _workers?.CrashAsync(_parts.RequestTime.GetUtcNow()) ?? Task.CompletedTask;
        Disconnect();
    }

    /// <summary>Finishes the running requests, and lets keyed actors save their state.</summary>
    internal Task DrainAsync() => _hasEnded == 0 ? Runtime.ManagedNode.Drain.RunAsync("asked to stop") : Task.CompletedTask;

    /// <summary>Stops the node as SIGTERM does. The caller must advance the cluster clock meanwhile.</summary>
    internal async Task StopAsync()
    {
        if (Interlocked.Exchange(ref _hasEnded, 1) == 0)
        {
            var cache = Services.GetRequiredService<ResolveCacheRelease>();
            await _host.StopAsync().ConfigureAwait(false);
            _host.Dispose();
            Disconnect();
            cache.Release(); // an actor system that has not terminated by now has no threads left to do so
        }
    }

    private void Disconnect()
    {
        _parts.Life.End();
        _parts.Network.Disconnect(Port);
        _parts.Dispose();
    }
}
