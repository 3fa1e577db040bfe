using System.Collections.Immutable;
using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Mesh.Membership;
using Mesh.Storage.Memory;
using Mesh.TestKit;
using Mesh.TestKit.Fixtures;
using Mesh.TestKit.Network;
using Mesh.TestKit.Nodes;
using Mesh.TestKit.Time;
using Mesh.TypedServices;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh;

/// <summary>
/// An in-memory cluster of real nodes for integration tests. The cluster opens no ports, and uses the test's clock. Several clusters can
/// run in one process at the same time.
/// </summary>
/// <remarks>
/// <para>
/// Services, deadlines and keyed actors use the test's clock. When <c>Advance</c> returns, all work that became due has either finished or
/// is waiting for something else.
/// </para>
/// <para>
/// Heartbeats, leases and elections use a separate cluster clock. That clock advances only while a method of this class changes the
/// cluster, and then as fast as the nodes can follow. A busy machine therefore never causes nodes to suspect each other.
/// </para>
/// <para>
/// The state, messages and reminders of typed services are in an in-memory store that survives the loss of nodes. To test a cluster without
/// a store, set <c>mesh.state.store = memory</c> in <see cref="MeshTestOptions.Hocon"/>.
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
    private readonly NodeTime? _testTime;
    private readonly ClusterRun _run;
    private readonly NodeFactory _factory;
    private readonly WorkflowDriver _workflows;
    private ImmutableArray<MeshTestNode> _nodes = [];
    private ImmutableList<MeshTestNode> _killed = [];
    private MeshTestNode? _client;

    private MeshTestCluster(TimeProvider clock, Action<MeshBuilder> configure, MeshTestOptions options)
    {
        _options = options;
        _log = new ClusterLog(options.Log);
        var storeWork = new StoreWork(() => _nodes, _work);
        _work.IsProgressing = () => storeWork.IsBusy;
        _work.IsMoreExpected = () => Database.Tables.HasWork(clock.GetUtcNow())
            || _nodes.Any(node => node.HasEventsInMemory || node.HasTimerTurns)
            || _client is { HasEventsInMemory: true }
            || storeWork.IsMoreExpected();
        _network = new MemoryNetwork(_work);
        _clusterTime = new ClusterTime(clock.GetUtcNow());
        _run = new ClusterRun(_clusterTime, _work);
        _testTime = ClusterClocks.RunsInRealTime(clock) ? null : new NodeTime(clock, _life, WaitForServices);
        var clocks = new ClusterClocks(_testTime ?? clock, _clusterTime);
        _factory = new NodeFactory(configure, options, _log, Database, _work, _network, clocks);
        _workflows = new WorkflowDriver(this, clock, clocks.StepTimers, options.Timeout, CreateTimeout);
    }

    /// <summary>The running nodes, in the order of their names.</summary>
    public IReadOnlyList<MeshTestNode> Nodes => [.. _nodes.Where(node => node.IsRunning)];

    /// <summary>
    /// A client on a separate node that offers no services. The client survives when a test kills nodes, and each of its requests crosses
    /// the simulated network.
    /// </summary>
    public MeshClient Client => ClientNode.Client;

    /// <summary>What the nodes have stored.</summary>
    internal MemoryDatabase Database { get; } = new();

    /// <summary>Whether messages, events, reminders or ticks are due or running.</summary>
    internal bool HasDueWork => _work.IsMoreExpected();

    /// <summary>The clock of heartbeats, leases and elections.</summary>
    internal ClusterTime ClusterTime => _clusterTime;

    /// <summary>The connections between the nodes.</summary>
    internal MemoryNetwork Network => _network;

    private string LastLines => $"{Environment.NewLine}The nodes' last log lines:{Environment.NewLine}{_log.Last}";

    private MeshTestNode ClientNode => _client ?? throw new InvalidOperationException("The cluster has not started.");

    private MeshTestNode[] Running => [.. Nodes, ClientNode];

    /// <summary>Starts a cluster. The task completes when all nodes accept requests.</summary>
    /// <param name="nodes">The number of nodes, at least 1. The nodes are named <c>node1</c>, <c>node2</c>, and so on.</param>
    /// <param name="clock">
    /// The test's clock, usually a <c>FakeTimeProvider</c>. Services receive it as their <see cref="TimeProvider"/>.
    /// </param>
    /// <param name="configure">A delegate that adds the services. It runs for each node.</param>
    /// <param name="options">Optional settings.</param>
    /// <exception cref="MeshConfigurationException">The configuration or a service is invalid. The message lists all errors.</exception>
    /// <exception cref="TimeoutException">The cluster did not form in time. The message says what the cluster was waiting for.</exception>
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

    /// <summary>Returns a proxy that calls a service for one key, like <see cref="IMesh.Get{T}(string)"/>.</summary>
    /// <typeparam name="T">The contract of the service.</typeparam>
    /// <param name="key">The key.</param>
    /// <exception cref="ArgumentException">The interface is not a valid contract. The message lists all errors.</exception>
    public T Get<T>(string key)
        where T : class => ClientNode.Services.GetRequiredService<IMesh>().Get<T>(key);

    /// <inheritdoc cref="Get{T}(string)" path="/*[not(self::param)]"/>
    /// <param name="key">The key.</param>
    /// <param name="options">The settings for the calls, such as a deadline or a request ID.</param>
    public T Get<T>(string key, RequestOptions options)
        where T : class => ClientNode.Services.GetRequiredService<IMesh>().Get<T>(key, options);

    /// <summary>Returns a proxy for the key that a reference names, like <see cref="IMesh.Get{T}(MeshRef{T})"/>.</summary>
    /// <typeparam name="T">The contract of the service.</typeparam>
    /// <param name="reference">The service and the key.</param>
    [OverloadResolutionPriority(-1)]
    public T Get<T>(MeshRef<T> reference)
        where T : class => ClientNode.Services.GetRequiredService<IMesh>().Get(reference);

    /// <inheritdoc cref="IMesh.Query{TContract, TState}()"/>
    public MeshQuery<TState> Query<TContract, TState>()
        where TContract : class
        where TState : class => ClientNode.Services.GetRequiredService<IMesh>().Query<TContract, TState>();

    /// <summary>Returns an <see cref="IMesh"/> whose calls carry a value in their request context, as if a gateway had set it.</summary>
    /// <typeparam name="T">A type that is registered with <see cref="MeshBuilder.AddContext{T}()"/>, or <see cref="MeshUser"/>.</typeparam>
    /// <param name="value">The value.</param>
    public IMesh WithContext<T>(T value)
        where T : class => ClientNode.Services.GetRequiredService<IMesh>().WithContext(value);

    /// <inheritdoc cref="IMesh.PublishAsync{T}"/>
    public ValueTask PublishAsync<T>(string key, T value, CancellationToken cancellationToken = default)
        where T : notnull => ClientNode.Services.GetRequiredService<IMesh>().PublishAsync(key, value, cancellationToken);

    /// <summary>
    /// Sends durable messages and events through the first running node, like <see cref="IMesh.SendAsync"/>. To wait for their delivery,
    /// call <see cref="Settle"/>.
    /// </summary>
    /// <param name="write">A synchronous delegate that sends the messages and publishes the events.</param>
    /// <param name="options">The message ID and the deadline.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public ValueTask SendAsync(
        Action<IOutgoingMessages> write, SendOptions options = default, CancellationToken cancellationToken = default) =>
        ClientNode.Services.GetRequiredService<IMesh>().SendAsync(write, options, cancellationToken);

    /// <summary>Listens to the events of a topic key, starting with the oldest event that the key's node still has in memory.</summary>
    /// <remarks>
    /// A test can therefore publish first and listen afterward. The enumeration waits for further events until you cancel it.
    /// </remarks>
    /// <inheritdoc cref="IMesh.Listen{T}(string, CancellationToken)"/>
    public IAsyncEnumerable<MeshEvent<T>> Listen<T>(string key, CancellationToken cancellation = default)
        where T : notnull => ClientNode.Services.GetRequiredService<IMesh>().ListenAfter<T>(key, after: 0, cancellation);

    /// <summary>Returns the node that owns a key.</summary>
    /// <typeparam name="T">The service's contract.</typeparam>
    /// <param name="key">The key.</param>
    /// <exception cref="ArgumentException">No node offers the service.</exception>
    public MeshTestNode OwnerOf<T>(string key)
        where T : class => OwnerOf(NameOf<T>(), key);

    /// <inheritdoc cref="OwnerOf{T}" path="/*[not(self::param)]"/>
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
                $"No node offers the service '{service}'. Available services: "
                + $"{(services.Count > 0 ? string.Join(", ", services.Keys.Order()) : "none")}.",
                nameof(service));
    }

    /// <summary>
    /// Simulates a crash (SIGKILL) of the node that owns a key. The node does not notify other nodes, saves nothing, disposes of nothing,
    /// and fires no more timers. The task completes when the other nodes have detected the crash and the key has a new owner.
    /// </summary>
    /// <remarks>Service code that is awaiting something during the crash continues to run afterward, but its reply is lost.</remarks>
    /// <param name="service">The name of the service.</param>
    /// <param name="key">The key.</param>
    /// <returns>The node that was killed.</returns>
    /// <exception cref="ArgumentException">No node offers the service.</exception>
    public async Task<MeshTestNode> KillOwnerOf(string service, string key)
    {
        var owner = OwnerOf(service, key);
        await KillNode(owner.Name).ConfigureAwait(false);
        return owner;
    }

    /// <inheritdoc cref="KillOwnerOf(string, string)" path="/*[not(self::param)]"/>
    /// <typeparam name="T">The service's contract.</typeparam>
    /// <param name="key">The key.</param>
    public Task<MeshTestNode> KillOwnerOf<T>(string key)
        where T : class => KillOwnerOf(NameOf<T>(), key);

    /// <summary>Simulates a crash (SIGKILL) of a node. For details, see <see cref="KillOwnerOf(string, string)"/>.</summary>
    /// <param name="name">The name of the node.</param>
    /// <exception cref="ArgumentException">No node with that name is running.</exception>
    public Task KillNode(string name)
    {
        var node = Find(name);
        node.Kill();
        ImmutableInterlocked.Update(ref _killed, killed => killed.Add(node));
        return SettleAsync($"the crash of {name}");
    }

    /// <summary>
    /// Shuts a node down gracefully, like SIGTERM. The node finishes its running requests, lets its actors save their state, and hands its
    /// keys over to other nodes.
    /// </summary>
    /// <param name="name">The name of the node.</param>
    /// <exception cref="ArgumentException">No node with that name is running.</exception>
    public async Task StopNode(string name)
    {
        await StopAllAsync(Find(name)).ConfigureAwait(false);
        await SettleAsync($"the shutdown of {name}").ConfigureAwait(false);
    }

    /// <summary>Starts a new node, or restarts a node that has stopped. The task completes when the node has taken over its keys.</summary>
    /// <param name="name">The name of the node to restart, or null to add a new node.</param>
    /// <returns>The started node.</returns>
    /// <exception cref="ArgumentException">The node with that name is still running, or has never existed.</exception>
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
    /// Simulates a network partition between two nodes. The task completes when both nodes have detected the partition. To let the cluster
    /// remove a node, call <see cref="Pass"/> with 30 seconds afterward.
    /// </summary>
    /// <param name="name">The name of the first node.</param>
    /// <param name="other">The name of the second node, or null for all other nodes, including the node of <see cref="Client"/>.</param>
    /// <exception cref="ArgumentException">No node with that name is running.</exception>
    public Task Cut(string name, string? other = null)
    {
        foreach (var (one, two) in PairsOf(name, other))
        {
            _network.Cut(one, two);
        }

        return Pass(NoticedAfter);
    }

    /// <summary>Ends a network partition between two nodes. The task completes when both nodes have detected the change.</summary>
    /// <param name="name">The name of the first node.</param>
    /// <param name="other">The name of the second node, or null for all other nodes, including the node of <see cref="Client"/>.</param>
    /// <exception cref="ArgumentException">No node with that name is running.</exception>
    public Task Reconnect(string name, string? other = null)
    {
        foreach (var (one, two) in PairsOf(name, other))
        {
            _network.Join(one, two);
        }

        return Pass(NoticedAfter);
    }

    /// <inheritdoc cref="Reconnect"/>
    [Obsolete("Use Reconnect. This method repairs the network, and does not add a node.", DiagnosticId = FormerNames.DiagnosticId)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task Join(string name, string? other = null) => Reconnect(name, other);

    /// <summary>Waits until all work that the test has started has finished, or is waiting for a timer or for the test.</summary>
    /// <remarks>
    /// A call takes a moment to reach its service. If the call will wait for the clock, await this method before you advance the clock.
    /// </remarks>
    /// <exception cref="TimeoutException">A service is still running after the timeout. The service may be blocking its thread.</exception>
    public async Task Settle()
    {
        if (!await Task.Run(WaitUntilSettled).ConfigureAwait(false))
        {
            throw CreateTimeout("Settle was waiting for all work to finish, but a service still runs. It may block its thread.");
        }
    }

    /// <inheritdoc cref="MeshTestExtensions.WaitForMeshIdleAsync" path="/summary"/>
    /// <remarks>Unlike <see cref="Settle"/>, this method also waits for methods and steps that await I/O or the test's clock.</remarks>
    /// <exception cref="TimeoutException">Work is still running after <see cref="MeshTestOptions.Timeout"/>.</exception>
    public Task WaitUntilIdleAsync() => IdleWait.RunAsync([.. Running.Select(node => node.Services)], _options.Timeout);

    /// <inheritdoc cref="MeshTestExtensions.ResetMeshAsync" path="/summary"/>
    /// <param name="resetDatabase">Resets the application's tables while no work of Mesh runs. The function must not use Mesh.</param>
    /// <remarks>The reset does not restart nodes, repair the network or change the test's clock.</remarks>
    /// <exception cref="InvalidOperationException">No node is running, or the store does not belong to the test alone.</exception>
    /// <exception cref="TimeoutException">A method or a step has ignored its cancellation. The message names the service.</exception>
    public Task ResetAsync(Func<Task>? resetDatabase = null)
    {
        if (Nodes.Count == 0)
        {
            throw new InvalidOperationException("Cannot reset Mesh, because no node is running. Call StartNode first.");
        }

        return Running.All(_factory.HasStoreOfTest)
            ? ClusterReset.RunAsync(Running.Select(node => node.Services), resetDatabase, _options.Timeout)
            : throw new InvalidOperationException(
                "Cannot reset Mesh in what may be a development database: the test has not chosen the store. In MeshTestOptions.Hocon, "
                + "set mesh.cluster.postgres, mesh.state.postgres or mesh.state.directory, or remove all mesh.state settings.");
    }

    /// <summary>
    /// Advances the cluster clock, which drives heartbeats, leases and elections. The test's clock does not change. You need this method
    /// only in tests that call <see cref="Cut"/>.
    /// </summary>
    /// <param name="time">The time by which to advance the cluster clock.</param>
    /// <exception cref="TimeoutException">The nodes needed more real time than <see cref="MeshTestOptions.Timeout"/> allows.</exception>
    public Task Pass(TimeSpan time)
    {
        var end = _clusterTime.Elapsed + time;
        return PassAsync(DescribeRemainingTime, $"Pass({time})", time);

        string? DescribeRemainingTime() => _clusterTime.Elapsed >= end
            ? null
            : $"The cluster's clock still has to advance by {end - _clusterTime.Elapsed}. A service that blocks its thread slows the clock down.";
    }

    /// <summary>
    /// Runs a workflow instance until it has ended, and returns its status. Whenever the instance and its children are idle, the test's
    /// clock moves to their next due time.
    /// </summary>
    /// <typeparam name="TInput">The input of the workflow.</typeparam>
    /// <typeparam name="TResult">The result of the workflow.</typeparam>
    /// <param name="instance">A started instance, from <see cref="Get{T}(string)"/>.</param>
    /// <exception cref="InvalidOperationException">The instance is blocked, or waits for a signal without a timeout.</exception>
    /// <exception cref="TimeoutException">A step or a call has not ended within <see cref="MeshTestOptions.Timeout"/>.</exception>
    public async Task<WorkflowStatus<TResult>> RunToEnd<TInput, TResult>(IWorkflow<TInput, TResult> instance)
    {
        ArgumentNullException.ThrowIfNull(instance);
        await _workflows.RunAsync(instance, duration: null).ConfigureAwait(false);
        return await instance.GetStatusAsync().ConfigureAwait(false);
    }

    /// <summary>
    /// Runs a workflow instance for a time on the test's clock, or until it has ended, and returns its status. With a time of zero, the
    /// instance runs until it waits for a signal or for a time.
    /// </summary>
    /// <inheritdoc cref="RunToEnd" path="/typeparam"/>
    /// <param name="instance">An instance, from <see cref="Get{T}(string)"/>.</param>
    /// <param name="time">How far the test's clock moves.</param>
    /// <exception cref="TimeoutException">A step or a call has not ended within <see cref="MeshTestOptions.Timeout"/>.</exception>
    public async Task<WorkflowStatus<TResult>> RunFor<TInput, TResult>(IWorkflow<TInput, TResult> instance, TimeSpan time)
    {
        ArgumentNullException.ThrowIfNull(instance);
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        await _workflows.RunAsync(instance, time).ConfigureAwait(false);
        return await instance.GetStatusAsync().ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await StopAllAsync([.. _nodes, .. _client is { } client ? [client] : Array.Empty<MeshTestNode>()]).ConfigureAwait(false);
        foreach (var killed in _killed)
        {
            await killed.CloseExternalStoreAsync().ConfigureAwait(false);
        }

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
        _client.Services.GetRequiredService<TypedClient>().SendMessages =
            (write, options, context, cancellationToken) => GetSender().SendAsync(write, options, context, cancellationToken);
        await Task.WhenAll(_nodes.Append(_client).Select(StartAsync)).ConfigureAwait(false);
        await SettleAsync("startup").ConfigureAwait(false);
    }

    /// <summary>The client's node has no store, so a running node stores its durable messages.</summary>
    private InboxSender GetSender() => Nodes is [var first, ..]
        ? first.Services.GetRequiredService<InboxSender>()
        : throw new InvalidOperationException("Cannot send durable messages, because no node is running. Call StartNode first.");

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

    /// <summary>A node's thread may still be firing the timers of the last advance, with no work queued between two of them.</summary>
    private bool WaitUntilSettled() =>
        SpinWait.SpinUntil(() => _testTime is not { IsSettingTimer: true }, _options.Timeout) && _work.WaitUntilQuiet(_options.Timeout);

    /// <summary>Called when the test's clock has fired a timer.</summary>
    private void WaitForServices()
    {
        if (!_work.WaitUntilQuiet(SettleTimeout))
        {
            _log.Add(
                $"The test's clock continues, although a service is still running after {SettleTimeout.TotalSeconds} s. The service may be "
                + "blocking its thread.");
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
        ?? throw new ArgumentException($"No node named '{name}' is running. Running nodes: {string.Join(", ", Nodes)}.", nameof(name));

    private int NumberOf(string name) =>
        Enumerable.Range(1, _nodes.Length).FirstOrDefault(number => NodeFactory.NameOf(number) == name) is var number and > 0
        && !_nodes[number - 1].IsRunning
            ? number
            : throw new ArgumentException(
                $"Cannot restart '{name}': the node is still running, or has never existed. To add a new node, omit the "
                + "name.", nameof(name));

    /// <summary>Nodes block threads while they start, and the pool adds one or two a second beyond this number.</summary>
    private static void RaiseMinThreads()
    {
        ThreadPool.GetMinThreads(out var workers, out var completions);
        ThreadPool.SetMinThreads(Math.Max(workers, MinThreads), completions);
    }
}
