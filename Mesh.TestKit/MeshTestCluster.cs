using System.Collections.Immutable;
using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using Mesh.Membership;
using Mesh.Storage.Memory;
using Mesh.TestKit;
using Mesh.TestKit.Network;
using Mesh.TestKit.Nodes;
using Mesh.TestKit.Time;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh;

/// <summary>
/// A cluster of real nodes in the memory of a test: without ports, and under the test's own clock. Any number of them may run in one
/// process.
/// </summary>
/// <remarks>
/// <para>
/// Services, deadlines and the actors of keys follow the test's clock. When it is moved, what falls due has run by the time that
/// <c>Advance</c> returns, up to where it waits for something else.
/// </para>
/// <para>
/// Heartbeats, leases and elections follow a second clock. It is stopped, except while a method of this class changes the cluster; then it
/// advances as fast as the nodes can follow. So a busy machine makes no node suspect another.
/// </para>
/// <para>
/// State, messages and reminders of typed services are in a store in the test's memory, which outlives the nodes.
/// <c>mesh.state.store = memory</c> in <see cref="MeshTestOptions.Hocon"/> leaves state in the nodes, as in clusters without a store.
/// </para>
/// </remarks>
[SuppressMessage("Naming", "CA1716", Justification = "Get is a keyword of Visual Basic only inside of properties.")]
public sealed class MeshTestCluster : IAsyncDisposable
{
    private const int MinThreads = 64;

    /// <summary>More than a cluster needs for any change: about 15 s.</summary>
    private static readonly TimeSpan LongestChange = TimeSpan.FromMinutes(1);

    /// <summary>Enough for links to be suspect, and too little to remove a member.</summary>
    private static readonly TimeSpan NoticedAfter = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long the clock waits, in real time, for the work that its timers have triggered. A service may block its thread.
    /// </summary>
    private static readonly TimeSpan SettleTimeout = TimeSpan.FromSeconds(1);

    /// <summary>How long services may take, in real time, to finish when their node stops.</summary>
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(1);

    private readonly MeshTestOptions _options;
    private readonly ClusterLog _log;
    private readonly PendingWork _work = new();
    private readonly NodeLife _life = new();
    private readonly MemoryNetwork _network;
    private readonly ClusterTime _clusterTime;
    private readonly ClusterRun _run;
    private readonly NodeFactory _factory;
    private ImmutableArray<MeshTestNode> _nodes = [];
    private MeshTestNode? _client;

    private MeshTestCluster(TimeProvider clock, Action<MeshBuilder> configure, MeshTestOptions options)
    {
        _options = options;
        _log = new ClusterLog(options.Log);
        _work.IsMoreExpected = () => Database.Tables.HasWork(clock.GetUtcNow()) || _nodes.Any(node => node.HasEventsInMemory);
        _network = new MemoryNetwork(_work);
        _clusterTime = new ClusterTime(clock.GetUtcNow());
        _run = new ClusterRun(_clusterTime, _work);
        var services = clock == TimeProvider.System ? clock : new NodeTime(clock, _life, WaitForServices);
        _factory = new NodeFactory(
            configure, options, _log, Database, _work, _network, new ClusterClocks(services, _clusterTime));
    }

    /// <summary>The nodes that run, by name.</summary>
    public IReadOnlyList<MeshTestNode> Nodes => [.. _nodes.Where(node => node.IsRunning)];

    /// <summary>
    /// Sends requests from a node that has no services of its own: no crash of a test ends it, and each request crosses the network.
    /// </summary>
    public MeshClient Client => ClientNode.Client;

    /// <summary>What the nodes have stored.</summary>
    internal MemoryDatabase Database { get; } = new();

    /// <summary>The clock of heartbeats, leases and elections.</summary>
    internal ClusterTime ClusterTime => _clusterTime;

    /// <summary>The connections between the nodes.</summary>
    internal MemoryNetwork Network => _network;

    private string LastLines => $"{Environment.NewLine}The nodes' last log lines:{Environment.NewLine}{_log.Last}";

    private MeshTestNode ClientNode => _client ?? throw new InvalidOperationException("The cluster has not started.");

    private MeshTestNode[] Running => [.. Nodes, ClientNode];

    /// <summary>Starts a cluster; completes when each node accepts requests.</summary>
    /// <param name="nodes">The number of nodes, 1 or more. They are called <c>node1</c>, <c>node2</c>, …</param>
    /// <param name="clock">
    /// The test's clock: a <c>FakeTimeProvider</c>, or any other. Services get it as their <see cref="TimeProvider"/>.
    /// </param>
    /// <param name="configure">Adds the services, to each node.</param>
    /// <param name="options">Optional settings.</param>
    /// <exception cref="MeshConfigurationException">The nodes can't start so; lists every fault.</exception>
    /// <exception cref="TimeoutException">The cluster did not form in time. The message says what it was waiting for.</exception>
    public static async Task<MeshTestCluster> StartAsync(
        int nodes, TimeProvider clock, Action<MeshBuilder> configure, MeshTestOptions? options = null)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(nodes, 1);
        ArgumentNullException.ThrowIfNull(clock);
        ArgumentNullException.ThrowIfNull(configure);

        var cluster = new MeshTestCluster(clock, configure, options ?? new());
        try
        {
            await cluster.StartAllAsync(nodes).ConfigureAwait(false);
            return cluster;
        }
        catch
        {
            await cluster.TryDisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Returns the service of a key, as callers get it by <see cref="IMesh"/>.</summary>
    /// <typeparam name="T">The contract.</typeparam>
    /// <param name="key">The key.</param>
    /// <exception cref="ArgumentException">The interface is no contract; lists every fault.</exception>
    public T Get<T>(string key)
        where T : class => ClientNode.Services.GetRequiredService<IMesh>().Get<T>(key);

    /// <inheritdoc cref="Get{T}(string)"/>
    /// <param name="key">The key.</param>
    /// <param name="options">Settings of the calls, such as a deadline or a request id.</param>
    public T Get<T>(string key, RequestOptions options)
        where T : class => ClientNode.Services.GetRequiredService<IMesh>().Get<T>(key, options);

    /// <summary>Returns the events of a topic's key, from its first one on, as far as the key's node has them in memory.</summary>
    /// <remarks>So a test can publish first, and read afterwards. The enumeration waits for further events until it is cancelled.</remarks>
    /// <inheritdoc cref="IMesh.Listen{T}(string, CancellationToken)"/>
    public IAsyncEnumerable<MeshEvent<T>> Listen<T>(string key, CancellationToken cancellation = default)
        where T : notnull => ClientNode.Services.GetRequiredService<IMesh>().ListenAfter<T>(key, after: 0, cancellation);

    /// <summary>Returns the node that owns a key.</summary>
    /// <typeparam name="T">The service's contract.</typeparam>
    /// <param name="key">The key.</param>
    /// <exception cref="ArgumentException">No node offers the service.</exception>
    public MeshTestNode OwnerOf<T>(string key)
        where T : class => OwnerOf(NameOf<T>(), key);

    /// <inheritdoc cref="OwnerOf{T}"/>
    /// <param name="service">The service's name.</param>
    /// <param name="key">The key.</param>
    public MeshTestNode OwnerOf(string service, string key)
    {
        ArgumentNullException.ThrowIfNull(service);
        ArgumentNullException.ThrowIfNull(key);

        var services = ClientNode.State.View.Services;
        return services.GetValueOrDefault(service) is { Members: { IsEmpty: false } members } known
            ? Find(members[known.Ring.OwnerAt(Ring.PositionOf(key))].Name)
            : throw new ArgumentException(
                $"No node offers '{service}'. The cluster has "
                + $"{(services.Count > 0 ? string.Join(", ", services.Keys.Order()) : "no services")}.",
                nameof(service));
    }

    /// <summary>
    /// Ends the node that owns a key as SIGKILL does, without notice to other nodes: nothing is saved, nothing is disposed of, and its
    /// timers never fire. Completes when the others have found out, and the key has a new owner.
    /// </summary>
    /// <remarks>Service code that is awaiting something at that moment continues when that completes; its answer is lost.</remarks>
    /// <param name="service">The service's name.</param>
    /// <param name="key">The key.</param>
    /// <returns>The node that was killed.</returns>
    /// <exception cref="ArgumentException">No node offers the service.</exception>
    public async Task<MeshTestNode> KillOwnerOf(string service, string key)
    {
        var owner = OwnerOf(service, key);
        await KillNode(owner.Name).ConfigureAwait(false);
        return owner;
    }

    /// <inheritdoc cref="KillOwnerOf(string, string)"/>
    /// <typeparam name="T">The service's contract.</typeparam>
    /// <param name="key">The key.</param>
    public Task<MeshTestNode> KillOwnerOf<T>(string key)
        where T : class => KillOwnerOf(NameOf<T>(), key);

    /// <summary>Ends a node as SIGKILL does: see <see cref="KillOwnerOf(string, string)"/>.</summary>
    /// <param name="name">The node's name.</param>
    /// <exception cref="ArgumentException">No node of that name runs.</exception>
    public Task KillNode(string name)
    {
        Find(name).Kill();
        return SettleAsync($"the death of {name}");
    }

    /// <summary>Stops a node as SIGTERM does: it finishes what runs, saves, and hands its keys over.</summary>
    /// <param name="name">The node's name.</param>
    /// <exception cref="ArgumentException">No node of that name runs.</exception>
    public async Task StopNode(string name)
    {
        await StopAllAsync(Find(name)).ConfigureAwait(false);
        await SettleAsync($"the end of {name}").ConfigureAwait(false);
    }

    /// <summary>Starts another node, or one that has ended. Completes when it has its keys.</summary>
    /// <param name="name">The name of a node that has ended; null for a new one.</param>
    /// <returns>The node.</returns>
    /// <exception cref="ArgumentException">A node of that name runs, or there never was one.</exception>
    public async Task<MeshTestNode> StartNode(string? name = null)
    {
        var number = name is null ? _nodes.Length + 1 : NumberOf(name);
        if (name is not null)
        {
            await StopAllAsync(_nodes[number - 1]).ConfigureAwait(false); // it may have ended by itself
        }

        var node = _factory.Create(number);
        _nodes = name is null ? _nodes.Add(node) : _nodes.SetItem(number - 1, node);
        await StartAsync(node).ConfigureAwait(false);
        await SettleAsync($"the start of {node.Name}").ConfigureAwait(false);
        return node;
    }

    /// <summary>
    /// Cuts the network between two nodes. Completes when both have noticed; for the cluster to remove a node, let <see cref="Pass"/> 30 s.
    /// </summary>
    /// <param name="name">The name of a node.</param>
    /// <param name="other">The name of the other one; null for all others, and for <see cref="Client"/>.</param>
    /// <exception cref="ArgumentException">No node of that name runs.</exception>
    public Task Cut(string name, string? other = null)
    {
        foreach (var (one, two) in PairsOf(name, other))
        {
            _network.Cut(one, two);
        }

        return Pass(NoticedAfter);
    }

    /// <summary>Restores the network between two nodes. Completes when both have noticed.</summary>
    /// <param name="name">The name of a node.</param>
    /// <param name="other">The name of the other one; null for all others, and for <see cref="Client"/>.</param>
    /// <exception cref="ArgumentException">No node of that name runs.</exception>
    public Task Reconnect(string name, string? other = null)
    {
        foreach (var (one, two) in PairsOf(name, other))
        {
            _network.Join(one, two);
        }

        return Pass(NoticedAfter);
    }

    /// <inheritdoc cref="Reconnect"/>
    [Obsolete("Use Reconnect: no node joins the cluster by this.", DiagnosticId = FormerNames.DiagnosticId)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task Join(string name, string? other = null) => Reconnect(name, other);

    /// <summary>
    /// Completes when all work that the test has started is waiting: for a timer, or for something that only the test can cause. Await it
    /// between a call that will wait for the clock, and moving the clock: the call takes a moment to reach its service.
    /// </summary>
    /// <exception cref="TimeoutException">A service still runs: it may block its thread.</exception>
    public async Task Settle()
    {
        if (!await Task.Run(() => _work.WaitUntilQuiet(_options.Timeout)).ConfigureAwait(false))
        {
            throw CreateTimeout("Settle was waiting for all work to finish, but a service still runs. It may block its thread.");
        }
    }

    /// <summary>
    /// Lets time pass for heartbeats, leases and elections, without moving the test's clock. Only tests that <see cref="Cut"/> the network
    /// need it.
    /// </summary>
    /// <param name="time">How much.</param>
    /// <exception cref="TimeoutException">The nodes took too long in real time.</exception>
    public Task Pass(TimeSpan time)
    {
        var end = _clusterTime.Elapsed + time;
        return PassAsync(DescribeRemainingTime, $"Pass({time})", time);

        string? DescribeRemainingTime() => _clusterTime.Elapsed >= end
            ? null
            : $"The cluster's clock still has to advance by {end - _clusterTime.Elapsed}. A service that blocks its thread slows the clock down.";
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await StopAllAsync([.. _nodes, .. _client is { } client ? [client] : Array.Empty<MeshTestNode>()]).ConfigureAwait(false);
        _life.End();
        _run.Dispose();
    }

    /// <summary>Ends what has started of a cluster that could not start.</summary>
    private async Task TryDisposeAsync()
    {
        try
        {
            await DisposeAsync().ConfigureAwait(false);
        }
        catch (Exception)
        {
            // follows from the first fault, which the test gets
        }
    }

    private async Task StartAllAsync(int count)
    {
        RaiseMinThreads();
        _nodes = [.. Enumerable.Range(1, count).Select(number => _factory.Create(number))];
        _client = _factory.CreateClient();
        await Task.WhenAll(_nodes.Append(_client).Select(StartAsync)).ConfigureAwait(false);
        await SettleAsync("its start").ConfigureAwait(false);
    }

    private async Task StartAsync(MeshTestNode node)
    {
        using var timeout = new CancellationTokenSource(_options.Timeout, _options.StartClock);
        try
        {
            await Task.Run(node.StartAsync).WaitAsync(timeout.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException cancelled) when (cancelled.CancellationToken == timeout.Token)
        {
            throw CreateTimeout($"The node {node.Name} did not start. It was waiting for {node.StartProgress.Describe()}.");
        }
    }

    private TimeoutException CreateTimeout(string problem) =>
        new($"{problem} The time limit is {_options.Timeout} (MeshTestOptions.Timeout).{LastLines}");

    private async Task StopAllAsync(params MeshTestNode[] nodes)
    {
        // First without the cluster's time, which would be over before a service has saved what it has.
        await Task.WhenAny(Task.WhenAll(nodes.Select(node => node.DrainAsync())), Task.Delay(DrainTimeout)).ConfigureAwait(false);
        var stops = nodes.Select(node => (node.Name, Task: Task.Run(node.StopAsync))).ToArray();
        await PassAsync(DescribeRunningNodes, "the request to stop", LongestChange).ConfigureAwait(false);
        await Task.WhenAll(stops.Select(stop => stop.Task)).ConfigureAwait(false);

        string? DescribeRunningNodes()
        {
            var running = stops.Where(stop => !stop.Task.IsCompleted).Select(stop => stop.Name).ToArray();
            return running.Length == 0
                ? null
                : $"These nodes did not stop: {string.Join(", ", running)}. Check for a service that blocks in StopAsync or Dispose.";
        }
    }

    private Task SettleAsync(string change) => PassAsync(() => ClusterHealth.MissingOf(Running), change, LongestChange);

    private async Task PassAsync(Func<string?> missing, string change, TimeSpan most)
    {
        if (await _run.RunUntilAsync(missing, most, _options.Timeout).ConfigureAwait(false) is { } left)
        {
            throw CreateTimeout($"The cluster has not settled after {change}. {left}");
        }
    }

    /// <summary>Called when the test's clock has fired a timer.</summary>
    private void WaitForServices()
    {
        if (!_work.WaitUntilQuiet(SettleTimeout))
        {
            _log.Add($"The clock goes on, although a service still runs after {SettleTimeout.TotalSeconds} s.");
        }
    }

    private string NameOf<T>()
        where T : class => MeshContract.Of<T>(ClientNode.Services.GetRequiredService<TypedServiceSet>().Json).Name;

    private IEnumerable<(int One, int Other)> PairsOf(string name, string? other)
    {
        var node = Find(name);
        return (other is null ? Running.Where(peer => peer != node) : [Find(other)]).Select(peer => (node.Port, peer.Port));
    }

    private MeshTestNode Find(string name) => Nodes.FirstOrDefault(node => node.Name == name)
        ?? throw new ArgumentException($"No node '{name}' runs. Those that do: {string.Join(", ", Nodes)}.", nameof(name));

    private int NumberOf(string name) =>
        Enumerable.Range(1, _nodes.Length).FirstOrDefault(number => NodeFactory.NameOf(number) == name) is var number and > 0
        && !_nodes[number - 1].IsRunning
            ? number
            : throw new ArgumentException($"'{name}' is no node that has ended.", nameof(name));

    /// <summary>Nodes block threads while they start, and the pool adds one or two a second beyond this number.</summary>
    private static void RaiseMinThreads()
    {
        ThreadPool.GetMinThreads(out var workers, out var completions);
        ThreadPool.SetMinThreads(Math.Max(workers, MinThreads), completions);
    }
}
