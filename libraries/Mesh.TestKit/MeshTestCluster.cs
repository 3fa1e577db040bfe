using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Hosting;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Storage.Memory;
using Mesh.TestKit;
using Mesh.TestKit.Fixtures;
using Mesh.TestKit.Network;
using Mesh.TestKit.Nodes;
using Mesh.TestKit.Time;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh;

/// <summary>
/// An in-memory cluster of real nodes for integration tests. The cluster opens no ports, and uses the test's clock. Several clusters can
/// run in one process at the same time.
/// </summary>
/// <remarks>
/// <para>
/// Services, deadlines and keyed actors use the test's clock. <see cref="Settle"/> waits for the work that is running or due, and
/// <see cref="AdvanceAsync"/> moves the clock. Both count Mesh's work, so a busy machine does not change their result.
/// </para>
/// <para>
/// Heartbeats, leases and elections use a separate cluster clock. That clock advances only while a method of this class changes the
/// cluster, and then as fast as the nodes can follow. A busy machine therefore never causes nodes to suspect each other.
/// </para>
/// <para>
/// The state, messages and reminders of typed services are in an in-memory store that survives the loss of nodes. To test a cluster without
/// a store, set <c>mesh.state.store = memory</c> in <see cref="MeshTestOptions.Hocon"/>.
/// </para>
/// <para>
/// An application that calls <c>UsePostgresCluster</c> needs no database in a <c>MeshTestCluster</c>. Its nodes use the in-memory
/// store, and confirm their reads with that store as replicas do. A strict service without stored state is refused, as in production.
/// The nodes still find each other through a seed, so the test kit does not show how replicas behave in a network partition.
/// </para>
/// <para>
/// Timeouts run in real time, so that a test that waits for something impossible fails. A request also ends when its deadline has
/// passed in real time: after 5 seconds by default, or after 30 minutes under a debugger. A method of the cluster that has not finished
/// after 30 seconds throws a <c>TimeoutException</c>, which says what the cluster was waiting for.
/// </para>
/// <para>
/// A stream can be silent for any real time. A jump of the test's clock, however, can pass the deadline of the stream's pending
/// request. While a stream waits, advance the clock in steps of one second. With <c>TimeProvider.System</c> as the test's clock,
/// services and deadlines run in real time, as on a node.
/// </para>
/// <para>
/// In a test, the <c>MeshException</c> of a failed call has the type, the message and the stack trace of the service's exception. In
/// production, callers get only the type, and the log of the service's node has the rest.
/// </para>
/// <para>
/// <see cref="MeshTestOptions.Hocon"/> can select SQLite or PostgreSQL. Reminders and retries then still follow the test's clock.
/// </para>
/// </remarks>
[SuppressMessage("Naming", "CA1716", Justification = "Get is a keyword of Visual Basic only inside of properties.")]
public sealed class MeshTestCluster : IAsyncDisposable
{
    /// <summary>A time that is long enough for nodes to suspect a peer, but too short for the cluster to remove a member.</summary>
    private static readonly TimeSpan PartitionDetectionTime = TimeSpan.FromSeconds(2);

    private readonly MeshTestOptions _options;
    private readonly PendingWork _work = new();
    private readonly ClusterWaits _waits;
    private readonly ClusterNodes _nodes;
    private readonly WorkflowDriver _workflows;
    private readonly ClockDriver _clock;
    private bool _isDisposed;

    private MeshTestCluster(TimeProvider clock, Action<MeshBuilder> configure, MeshTestOptions options)
    {
        var log = new ClusterLog(options.Log);
        _options = options;
        Network = new MemoryNetwork(_work);
        _waits = new ClusterWaits(clock, _work, log, options, () => _nodes!.All);
        _nodes = new ClusterNodes(new NodeFactory(configure, options, log, Database, _work, Network, _waits.Clocks), _waits, options);
        _workflows = new WorkflowDriver(this, clock, _waits, options.Timeout);
        _clock = new ClockDriver(this, clock, _waits, options.Timeout);
    }

    /// <summary>The running nodes, in the order of their names.</summary>
    public IReadOnlyList<MeshTestNode> Nodes => _nodes.Running;

    /// <summary>
    /// A client on a separate node that offers no services. The client survives when a test kills nodes, and each of its requests crosses
    /// the simulated network.
    /// </summary>
    public MeshClient Client => _nodes.Client.Client;

    /// <summary>The <see cref="IMeshBackground"/> of the first running node, for example to change a limit or to list the pauses.</summary>
    /// <exception cref="InvalidOperationException">No node is running.</exception>
    public IMeshBackground Background => Nodes is [var first, ..]
        ? first.Services.GetRequiredService<IMeshBackground>()
        : throw new InvalidOperationException("Cannot control background work, because no node is running. Call StartNode first.");

    /// <summary>The in-memory store that the nodes share.</summary>
    internal MemoryDatabase Database { get; } = new();

    /// <summary>The clock of heartbeats, leases and elections.</summary>
    internal ClusterTime ClusterTime => _waits.ClusterTime;

    /// <summary>The connections between the nodes.</summary>
    internal MemoryNetwork Network { get; }

    private IMesh ClientMesh => _nodes.Client.Services.GetRequiredService<IMesh>();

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
            await cluster._nodes.StartAllAsync(nodes).ConfigureAwait(false);
            await cluster._waits.SweepFirstAsync().ConfigureAwait(false);
            await TestSchedules.DeclareAsync(cluster.Nodes.Select(node => node.Services), cluster._options.Timeout).ConfigureAwait(false);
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
        where T : class => ClientMesh.Get<T>(key);

    /// <inheritdoc cref="Get{T}(string)" path="/*[not(self::param)]"/>
    /// <param name="key">The key.</param>
    /// <param name="options">The settings for the calls, such as a deadline or a request ID.</param>
    public T Get<T>(string key, RequestOptions options)
        where T : class => ClientMesh.Get<T>(key, options);

    /// <summary>Returns a proxy for the key that a reference names, like <see cref="IMesh.Get{T}(MeshRef{T})"/>.</summary>
    /// <typeparam name="T">The contract of the service.</typeparam>
    /// <param name="reference">The service and the key.</param>
    [OverloadResolutionPriority(-1)]
    public T Get<T>(MeshRef<T> reference)
        where T : class => ClientMesh.Get(reference);

    /// <summary>
    /// Returns the actor of a route on the test's client node, which survives when a test kills nodes. The sender of a message can be a
    /// <c>TestProbe</c> of any actor system in the process.
    /// </summary>
    /// <typeparam name="TKey">The first type argument of <c>AddRoute</c>.</typeparam>
    /// <exception cref="InvalidOperationException">No route has that key type.</exception>
    public IActorRef GetRoute<TKey>() => _nodes.Client.Services.GetRequiredService<ActorRegistry>().TryGet<TKey>(out var route)
        ? route
        : throw new InvalidOperationException(
            $"The cluster has no route for {typeof(TKey).Name}. Add it with AddRoute. To get another actor, use ActorRegistry in a node's Services.");

    /// <inheritdoc cref="IMesh.Query{TContract, TState}()"/>
    public MeshQuery<TState> Query<TContract, TState>()
        where TContract : class
        where TState : class => ClientMesh.Query<TContract, TState>();

    /// <summary>Returns an <see cref="IMesh"/> whose calls carry a value in their request context, as if a gateway had set it.</summary>
    /// <typeparam name="T">A type that is registered with <see cref="MeshBuilder.AddContext{T}()"/>, or <see cref="MeshUser"/>.</typeparam>
    /// <param name="value">The value.</param>
    public IMesh WithContext<T>(T value)
        where T : class => ClientMesh.WithContext(value);

    /// <inheritdoc cref="IMesh.PublishAsync{T}"/>
    public ValueTask PublishAsync<T>(string key, T value, CancellationToken cancellationToken = default)
        where T : notnull => ClientMesh.PublishAsync(key, value, cancellationToken);

    /// <summary>
    /// Sends durable messages and events through the first running node, like <see cref="IMesh.SendAsync"/>. To wait for their delivery,
    /// call <see cref="Settle"/>.
    /// </summary>
    /// <param name="write">A synchronous delegate that sends the messages and publishes the events.</param>
    /// <param name="options">The message ID and the deadline.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public ValueTask SendAsync(
        Action<IOutgoingMessages> write, SendOptions options = default, CancellationToken cancellationToken = default) =>
        ClientMesh.SendAsync(write, options, cancellationToken);

    /// <summary>Finds a job through the first running node, like <see cref="MeshJobLookupExtensions.FindJobAsync"/>.</summary>
    /// <typeparam name="T">The contract with which the job was enqueued.</typeparam>
    /// <param name="id">The job's ID.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public ValueTask<MeshJob?> FindJobAsync<T>(string id, CancellationToken cancellationToken = default)
        where T : class => ClientMesh.FindJobAsync<T>(id, cancellationToken);

    /// <summary>Cancels a job through the first running node, like <see cref="MeshJobLookupExtensions.CancelJobAsync"/>.</summary>
    /// <inheritdoc cref="FindJobAsync"/>
    public ValueTask<bool> CancelJobAsync<T>(string id, CancellationToken cancellationToken = default)
        where T : class => ClientMesh.CancelJobAsync<T>(id, cancellationToken);

    /// <summary>Listens to the events of a topic key, starting with the oldest event that the key's node still has in memory.</summary>
    /// <remarks>
    /// A test can therefore publish first and listen afterward. The enumeration waits for further events until you cancel it.
    /// </remarks>
    /// <inheritdoc cref="IMesh.Listen{T}(string, CancellationToken)"/>
    public IAsyncEnumerable<MeshEvent<T>> Listen<T>(string key, CancellationToken cancellationToken = default)
        where T : notnull => ClientMesh.ListenAfter<T>(key, after: 0, cancellationToken);

    /// <summary>Returns the node that owns a key.</summary>
    /// <typeparam name="T">The service's contract.</typeparam>
    /// <param name="key">The key.</param>
    /// <exception cref="ArgumentException">No node offers the service.</exception>
    public MeshTestNode OwnerOf<T>(string key)
        where T : class => OwnerOf(GetServiceName<T>(), key);

    /// <inheritdoc cref="OwnerOf{T}" path="/*[not(self::param)]"/>
    /// <param name="service">The service's name.</param>
    /// <param name="key">The key.</param>
    public MeshTestNode OwnerOf(string service, string key)
    {
        ArgumentNullException.ThrowIfNull(service);
        ArgumentNullException.ThrowIfNull(key);

        var services = _nodes.Client.State.View.Services;
        return services.GetValueOrDefault(service) is { Members: { IsEmpty: false } members } known
            ? _nodes.Find(members[known.Ring.OwnerAt(Ring.PositionOf(key))].Name)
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
        where T : class => KillOwnerOf(GetServiceName<T>(), key);

    /// <summary>Simulates a crash (SIGKILL) of a node. For details, see <see cref="KillOwnerOf(string, string)"/>.</summary>
    /// <param name="name">The name of the node.</param>
    /// <exception cref="ArgumentException">No node with that name is running.</exception>
    public Task KillNode(string name) => _nodes.KillAsync(name);

    /// <summary>
    /// Shuts a node down gracefully, like SIGTERM. The node finishes its running requests, lets its actors save their state, and hands its
    /// keys over to other nodes.
    /// </summary>
    /// <param name="name">The name of the node.</param>
    /// <exception cref="ArgumentException">No node with that name is running.</exception>
    public Task StopNode(string name) => _nodes.StopAsync(name);

    /// <summary>Starts a new node, or restarts a node that has stopped. The task completes when the node has taken over its keys.</summary>
    /// <param name="name">The name of the node to restart, or null to add a new node.</param>
    /// <returns>The started node.</returns>
    /// <exception cref="ArgumentException">The node with that name is still running, or has never existed.</exception>
    public Task<MeshTestNode> StartNode(string? name = null) =>
        _options.RunSchedules ? DeclareSchedulesAsync(_nodes.StartAsync(name)) : _nodes.StartAsync(name);

    /// <summary>
    /// Simulates a network partition between two nodes. The task completes when both nodes have detected the partition. To let the cluster
    /// remove a node, call <see cref="Pass"/> with 30 seconds afterward.
    /// </summary>
    /// <param name="name">The name of the first node.</param>
    /// <param name="other">The name of the second node, or null for all other nodes, including the node of <see cref="Client"/>.</param>
    /// <exception cref="ArgumentException">No node with that name is running.</exception>
    public Task Cut(string name, string? other = null)
    {
        foreach (var (first, second) in GetPortPairs(name, other))
        {
            Network.Cut(first, second);
        }

        return Pass(PartitionDetectionTime);
    }

    /// <summary>Ends a network partition between two nodes. The task completes when both nodes have detected the change.</summary>
    /// <param name="name">The name of the first node.</param>
    /// <param name="other">The name of the second node, or null for all other nodes, including the node of <see cref="Client"/>.</param>
    /// <exception cref="ArgumentException">No node with that name is running.</exception>
    public Task Reconnect(string name, string? other = null)
    {
        foreach (var (first, second) in GetPortPairs(name, other))
        {
            Network.Join(first, second);
        }

        return Pass(PartitionDetectionTime);
    }

    /// <summary>
    /// Starts one run of a schedule, like <see cref="IMeshBackground.TriggerAsync"/>. Returns the key of the run, without waiting for the run.
    /// </summary>
    /// <param name="schedule">The name in <c>AddSchedule</c>.</param>
    /// <param name="dueTime">The due time that the run sees, which must not be in the future; null for the time of the test's clock.</param>
    /// <exception cref="MeshException">No node has the schedule, or its last run has not ended and it allows no overlap.</exception>
    public Task<string> TriggerAsync(string schedule, DateTimeOffset? dueTime = null)
    {
        ArgumentNullException.ThrowIfNull(schedule);

        // Unless schedules run by themselves, only a node that has the schedule can declare it.
        var declaring = Nodes.FirstOrDefault(node => node.Runtime.Options.Schedules.ContainsKey(schedule));
        return (declaring?.Services.GetRequiredService<IMeshBackground>() ?? Background).TriggerAsync(schedule, dueTime);
    }

    /// <summary>Pauses background work, like <see cref="IMeshBackground.PauseAsync"/>. The task completes when all nodes know the pause.</summary>
    /// <remarks><see cref="Settle"/> and <see cref="WaitUntilIdleAsync"/> do not wait for paused work. A reset ends all pauses.</remarks>
    /// <param name="target">The work to pause.</param>
    /// <param name="duration">The duration on the test's clock; null to pause until <see cref="ResumeAsync"/> is called.</param>
    /// <exception cref="MeshException">No node has the target.</exception>
    public async Task PauseAsync(PauseTarget target, TimeSpan? duration = null) =>
        await ConfirmAsync(await Background.PauseAsync(target, duration, by: "the test").ConfigureAwait(false)).ConfigureAwait(false);

    /// <summary>Ends a pause. The task completes when all nodes know this. To wait for the work, call <see cref="Settle"/>.</summary>
    /// <param name="target">The work to resume.</param>
    public async Task ResumeAsync(PauseTarget target)
    {
        await ConfirmAsync(await Background.ResumeAsync(target, by: "the test").ConfigureAwait(false)).ConfigureAwait(false);
        using var timeout = new CancellationTokenSource(_options.Timeout);
        await IdleWait.WakeStoredWorkAsync([.. Nodes.Select(node => node.Services)], timeout.Token).ConfigureAwait(false);
    }

    /// <summary>
    /// Waits until all calls, messages, jobs, events, reminders and steps that are running or due have finished, or wait for the test's clock.
    /// </summary>
    /// <remarks>A method that awaits something outside Mesh is awaited only for the <see cref="MeshTestOptions.Grace"/>.</remarks>
    /// <exception cref="TimeoutException">A service is still running after the timeout. The service may be blocking its thread.</exception>
    public Task Settle() => _waits.SettleAsync(hasShortGrace: true);

    /// <summary>
    /// Advances the test's clock, and runs the work that becomes due. The clock stops at the due time of each reminder, timer, delay and
    /// retry, so recurring work runs once for each period. The cluster settles at the start, at each stop, and at the end.
    /// </summary>
    /// <param name="time">How far the clock moves.</param>
    /// <exception cref="ArgumentOutOfRangeException">The time is negative.</exception>
    /// <exception cref="InvalidOperationException">The clock has no method <c>Advance</c>, as <c>FakeTimeProvider</c> has.</exception>
    /// <exception cref="TimeoutException">One stop has exceeded <see cref="MeshTestOptions.Timeout"/>, or all stops ten times that.</exception>
    public Task AdvanceAsync(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        return _clock.AdvanceAsync(time);
    }

    /// <inheritdoc cref="MeshTestExtensions.WaitForMeshIdleAsync" path="/summary"/>
    /// <remarks>
    /// Unlike <see cref="Settle"/>, this method also waits for methods and steps that await I/O or the test's clock.
    /// It wakes the receivers of messages itself.
    /// </remarks>
    /// <exception cref="TimeoutException">Work is still running after <see cref="MeshTestOptions.Timeout"/>.</exception>
    public Task WaitUntilIdleAsync() => IdleWait.RunAsync([.. _nodes.RunningWithClient.Select(node => node.Services)], _options.Timeout);

    /// <inheritdoc cref="MeshTestExtensions.GetFailedMeshWorkAsync" path="/summary"/>
    public Task<IReadOnlyList<BackgroundItem>> GetFailedWorkAsync() => FailedWork.ListAsync(Nodes.Select(node => node.Services));

    /// <inheritdoc cref="MeshTestExtensions.ResetMeshAsync" path="/summary"/>
    /// <param name="resetDatabase">
    /// <inheritdoc cref="MeshTestExtensions.ResetMeshAsync" path="/param[@name='resetDatabase']/node()"/>
    /// </param>
    /// <remarks>The reset does not restart nodes, repair the network or change the test's clock.</remarks>
    /// <exception cref="InvalidOperationException">No node is running, or the store does not belong to the test alone.</exception>
    /// <exception cref="TimeoutException">A method or a step has ignored its cancellation. The message names the service.</exception>
    public Task ResetAsync(Func<Task>? resetDatabase = null)
    {
        if (Nodes.Count == 0)
        {
            throw new InvalidOperationException("Cannot reset Mesh, because no node is running. Call StartNode first.");
        }

        return _nodes.UseTestStore
            ? ClusterReset.RunAsync([.. _nodes.RunningWithClient.Select(node => node.Services)], resetDatabase, _options.Timeout)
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
    public Task Pass(TimeSpan time) => _waits.AdvanceAsync(time);

    /// <summary>
    /// Runs a workflow instance until it has ended, and returns its status. Whenever the instance and its children are idle, the test's
    /// clock moves to their next due time.
    /// </summary>
    /// <remarks>
    /// <para>
    /// The clock also stops at the due times of other instances. With the default in-memory store, it stops for reminders and retried
    /// messages too. After 500 such stops in one call, each further stop moves the clock by at least a hundredth of the time that has
    /// passed.
    /// </para>
    /// </remarks>
    /// <typeparam name="TInput">The input of the workflow.</typeparam>
    /// <typeparam name="TResult">The result of the workflow.</typeparam>
    /// <param name="instance">A started instance, from <see cref="Get{T}(string)"/>.</param>
    /// <exception cref="InvalidOperationException">The instance is blocked, or waits for a signal or a pause without an end.</exception>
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
        if (_isDisposed)
        {
            return;
        }

        await _nodes.StopAllAsync().ConfigureAwait(false);
        _waits.Dispose();
        _isDisposed = true;
    }

    private async Task<MeshTestNode> DeclareSchedulesAsync(Task<MeshTestNode> start)
    {
        var node = await start.ConfigureAwait(false);
        await TestSchedules.DeclareAsync([node.Services], _options.Timeout).ConfigureAwait(false);
        return node;
    }

    /// <summary>Stops the nodes of a cluster that has failed to start.</summary>
    private async Task TryDisposeAsync()
    {
        try
        {
            await DisposeAsync().ConfigureAwait(false);
        }
        catch (Exception)
        {
            // This exception follows from the startup failure, which the test receives instead.
        }
    }

    /// <summary>Reaches the nodes that the test has cut off. They would otherwise read the store only when the cluster clock advances.</summary>
    private async Task ConfirmAsync(BackgroundChange change)
    {
        foreach (var node in Nodes.Where(node => node.Runtime.Connection.IsOpen && !change.ConfirmedNodes.Contains(node.Name)))
        {
            using var timeout = new CancellationTokenSource(_options.Timeout);
            if (!await node.Services.GetRequiredService<PauseWatcher>().TryReadAsync(timeout.Token).ConfigureAwait(false))
            {
                throw _waits.CreateTimeout($"{node.Name} cannot read the pauses from its store.");
            }
        }
    }

    private string GetServiceName<T>()
        where T : class => MeshContract.Of<T>(_nodes.Client.Services.GetRequiredService<TypedServiceSet>().Json).Name;

    private IEnumerable<(int First, int Second)> GetPortPairs(string name, string? other)
    {
        var node = _nodes.Find(name);
        var peers = other is null ? _nodes.RunningWithClient.Where(peer => peer != node) : [_nodes.Find(other)];
        return peers.Select(peer => (node.Port, peer.Port));
    }
}
