using System.Collections.Concurrent;
using System.Collections.Immutable;
using Mesh.Faults.Checking;
using Mesh.Faults.Networks;
using Mesh.Faults.Processes;
using Mesh.Faults.Records;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>What one run of a scenario works with. It creates clusters and loads, collects promises, and cleans up.</summary>
/// <param name="nodeNetwork">The network of the nodes.</param>
/// <param name="folder">The folder for records, histories and logs.</param>
/// <param name="without">The safeguards that are switched off, separated by commas.</param>
/// <param name="isShort">Whether to run with less load and shorter waits.</param>
internal sealed class ScenarioContext(INodeNetwork nodeNetwork, string folder, string without, bool isShort) : IAsyncDisposable
{
    private const double FormsWithin = 60;
    private const double DrawsWithin = 30;
    private const int OwnNumber = 100; // .ci/suites/faults gives this process the address of that number

    private static readonly TimeSpan LongestScenario = TimeSpan.FromMinutes(15);

    /// <summary>The services with actors, all with strict affinity.</summary>
    private static readonly ImmutableHashSet<string> Strict = ["counter", "ledger"];

    private static readonly ImmutableArray<string> SomeKeys = [.. Enumerable.Range(0, 10).Select(number => $"key-{number}")];

    private readonly List<Expectation> _promises = [];
    private readonly Stack<IAsyncDisposable> _made = [];
    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(2) };
    private readonly CancellationTokenSource _patience = new(LongestScenario);
    private readonly ConcurrentQueue<(string Node, Span Span)> _freezes = [];
    private readonly ConcurrentQueue<(string Gateway, Span Span)> _frozenGateways = [];
    private readonly ConcurrentQueue<string> _killedGateways = [];
    private int _loads;

    internal ImmutableArray<Expectation> Promises => [.. _promises];

    internal bool IsShort => isShort;

    /// <summary>Whether the scenario or its cleanup has thrown an exception.</summary>
    internal bool HasThrown { get; private set; }

    /// <summary>The nodes as they were before the fault.</summary>
    internal Baseline Baseline { get; private set; } = Baseline.None;

    internal HttpClient Http => _http;

    internal string Folder => folder;

    /// <summary>Where a node in this process can listen.</summary>
    internal NodeAddress OwnAddress => nodeNetwork.AddressOf(OwnNumber);

    /// <summary>How long a scenario lasts that has no end of its own; null for its default.</summary>
    internal TimeSpan? For
    {
        get;
        init
        {
            field = value;
            _patience.CancelAfter(LongestScenario + (value ?? TimeSpan.Zero));
        }
    }

    /// <summary>The seed of random faults.</summary>
    internal int Seed { get; init; } = 1;

    /// <summary>The number of messages, jobs or workflows in a backlog; null for the scenario's default.</summary>
    internal int? Size { get; init; }

    /// <summary>Whether the nodes that are created from now on run in replica mode.</summary>
    internal bool IsReplicaMode { get; set; }

    /// <summary>Whether the clusters that are created from now on are polled. That costs ten requests per second for each node.</summary>
    internal bool IsObserved { get; set; } = true;

    internal bool HasNetwork => nodeNetwork.Network is not null;

    /// <summary>The network, for scenarios that need one.</summary>
    internal Network Network => nodeNetwork.Network ?? throw new InvalidOperationException("This scenario needs network namespaces.");

    /// <summary>Cancelled when the scenario takes too long.</summary>
    internal CancellationToken Patience => _patience.Token;

    /// <summary>Restarts the time limit, and adds time for work that grows with the scenario's size.</summary>
    internal void ExtendTimeLimit(TimeSpan extra) => _patience.CancelAfter(LongestScenario + (For ?? TimeSpan.Zero) + extra);

    /// <summary>Returns the first value when the scenario runs in full, and the second when it is short.</summary>
    internal int FullOrShort(int full, int less) => isShort ? less : full;

    /// <summary>Creates nodes without starting them. The first few are the voters.</summary>
    internal Cluster Prepare(int nodes, int voters = 3, Func<NodeSetup, int, NodeSetup>? setUp = null)
    {
        var seeds = string.Join(',', Enumerable.Range(1, Math.Min(voters, nodes)).Select(seed => nodeNetwork.AddressOf(seed).Seed));
        var setup = new NodeSetup(folder, seeds, without);
        setup = IsReplicaMode ? setup.AsReplica() : setup;
        var created = Enumerable.Range(1, nodes)
            .Select(number => new FaultyNode(number, nodeNetwork, setUp?.Invoke(setup, number) ?? setup, _http));
        var cluster = new Cluster([.. created], IsObserved);
        _made.Push(cluster);
        return cluster;
    }

    /// <summary>Starts nodes, and waits until they have formed one ring and are warm.</summary>
    internal async Task<Cluster> StartAsync(int nodes, int voters = 3, Func<NodeSetup, int, NodeSetup>? setUp = null)
    {
        var cluster = Prepare(nodes, voters, setUp);
        await Cluster.StartAsync(cluster.Nodes).ConfigureAwait(false);
        if (await cluster.AgreeWithinAsync(FormsWithin, cluster.Nodes).ConfigureAwait(false) is null)
        {
            throw new InvalidOperationException($"The nodes did not form a cluster: {cluster.Seen}");
        }

        await cluster.WarmUpAsync().ConfigureAwait(false);
        return cluster;
    }

    /// <summary>Creates another process with the address or name of a cluster's node, which is not part of the cluster.</summary>
    internal FaultyNode CreateOutsider(int number, NodeSetup setup)
    {
        var node = new FaultyNode(number, nodeNetwork, setup, _http);
        _made.Push(node);
        return node;
    }

    /// <summary>Disposes of something at the end of the scenario, after everything that is created later.</summary>
    internal T DisposeAtEnd<T>(T made)
        where T : IAsyncDisposable
    {
        _made.Push(made);
        return made;
    }

    /// <summary>Starts a load.</summary>
    internal LoadProcess Load(
        IEnumerable<FaultyNode> through, int perSecond, string services, Func<LoadOptions, LoadOptions>? with = null)
    {
        var number = ++_loads;
        var options = new LoadOptions(
            [.. through.Select(node => node.Address.Gateway)],
            perSecond,
            [.. services.Split(',')],
            Path.Combine(folder, $"{number}.history"))
        {
            First = 1 + ((number - 1) * LoadOptions.NumbersPerLoad),
        };
        var load = new LoadProcess(with?.Invoke(options) ?? options);
        _made.Push(load);
        return load;
    }

    /// <summary>Starts watching the dashboards of these nodes, once each has drawn its first page, which takes seconds to compile.</summary>
    internal async Task<DashboardWatch> WatchDashboardsAsync(params IReadOnlyCollection<FaultyNode> nodes)
    {
        foreach (var node in nodes)
        {
            var began = Monotonic.Now;
            while (await node.HeadlineAsync().ConfigureAwait(false) is null && Monotonic.Duration(Monotonic.Now - began).TotalSeconds < DrawsWithin)
            {
                await DelayAsync(0.25).ConfigureAwait(false);
            }
        }

        return DisposeAtEnd(new DashboardWatch(nodes));
    }

    /// <summary>Waits for a while without doing anything.</summary>
    internal Task DelayAsync(double seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), _patience.Token);

    /// <summary>Waits before the fault until the nodes are calm, and records what they use.</summary>
    internal async Task RecordBaselineAsync(Cluster cluster)
    {
        Baseline = await Baseline.RecordAsync(cluster, FullOrShort(10, 4), Patience).ConfigureAwait(false);
        if (!Baseline.IsCalm)
        {
            ReportFigure("before the fault", $"a node was still starved after {Baseline.CalmWithin} s more: the machine is too busy");
        }
    }

    /// <summary>Restarts each node that ends by itself, as its supervisor would.</summary>
    /// <param name="cluster">The nodes.</param>
    /// <param name="isHeld">Which nodes must stay down for a while; null for none.</param>
    internal Supervisor Supervise(Cluster cluster, Func<FaultyNode, bool>? isHeld = null)
    {
        cluster.Nodes.ToList().ForEach(AllowExit);
        return DisposeAtEnd(new Supervisor(cluster.Nodes, isHeld ?? (_ => false)));
    }

    /// <summary>Kills a node by SIGKILL.</summary>
    /// <returns>When it was killed.</returns>
    internal async Task<long> KillAsync(FaultyNode node)
    {
        var at = Monotonic.Now;
        _killedGateways.Enqueue(node.Address.Gateway.Authority);
        await node.KillAsync().ConfigureAwait(false);
        return at;
    }

    /// <summary>Freezes a node by SIGSTOP, and resumes it by SIGCONT after a while.</summary>
    /// <returns>When it was frozen.</returns>
    internal async Task<Span> FreezeAsync(FaultyNode node, double seconds)
    {
        var from = Monotonic.Now;
        await node.FreezeAsync().ConfigureAwait(false);
        await DelayAsync(seconds).ConfigureAwait(false);
        var span = new Span(from, Monotonic.Now);
        _freezes.Enqueue((node.Name, span));
        _frozenGateways.Enqueue((node.Address.Gateway.Authority, span with { To = span.To + Waking(node, span).Nanoseconds() }));
        node.Resume();
        return span;
    }

    /// <summary>Freezes a node for 480 of each 500 ms, as a quota that is far too small would.</summary>
    /// <returns>When this began.</returns>
    internal async Task<long> ThrottleAsync(FaultyNode node, double seconds)
    {
        var from = Monotonic.Now;
        while (Monotonic.Duration(Monotonic.Now - from).TotalSeconds < seconds)
        {
            await node.FreezeAsync().ConfigureAwait(false);
            await DelayAsync(0.48).ConfigureAwait(false);
            node.Resume();
            await DelayAsync(0.02).ConfigureAwait(false);
        }

        return from;
    }

    /// <summary>
    /// How long a resumed process handles its timers, and what was sent to it meanwhile, before it reads new requests: a gateway
    /// does not start a deadline before it has read the request. A tenth of the freeze, but at most a second; and another one
    /// if its clock stood still, since deadlines are then still to come.
    /// </summary>
    private static TimeSpan Waking(FaultyNode node, Span freeze) =>
        TimeSpan.FromSeconds(Math.Min(1, Monotonic.Duration(freeze.To - freeze.From).TotalSeconds / 10) + (node.HasOwnClock ? 1 : 0));

    /// <summary>Accepts that a node ends by itself and closes the connections to its gateway.</summary>
    internal void AllowExit(FaultyNode node) => _killedGateways.Enqueue(node.Address.Gateway.Authority);

    internal void Promise(string what, bool isKept, string measured) => _promises.Add(new(what, measured, isKept));

    /// <summary>Promises that something takes at most so long; null for what never happened.</summary>
    internal void Promise(string what, double seconds, TimeSpan? took) =>
        Promise($"{what} ≤ {seconds:0.###} s", took?.TotalSeconds <= seconds, took is { } time ? $"{time.TotalSeconds:0.0##} s" : "never");

    /// <summary>Reads everything that the nodes have recorded.</summary>
    internal static IReadOnlyList<Execution> Executions(Cluster cluster) =>
        RecordFile.Read(cluster.Nodes.Select(node => node.RecordPath));

    /// <summary>Checks what holds after every scenario: the invariants, one ring, and memory and handles at the baseline.</summary>
    /// <returns>The violations of invariants.</returns>
    internal async Task<ImmutableArray<Violation>> CheckAsync(Cluster cluster, History history)
    {
        var agreed = await cluster.AgreeWithinAsync(30).ConfigureAwait(false);
        Promise("all nodes agree on the ring", 30, agreed);
        var same = agreed is not null && await cluster.ListTheSameAsync(SomeKeys).ConfigureAwait(false);
        Promise("all nodes agree on each key's preference list", same, same ? $"of {SomeKeys.Length} keys" : cluster.Seen);
        var violations = Invariants.Check(new Evidence(history, Executions(cluster))
        {
            Strict = IsReplicaMode ? [] : Strict,
            KilledGateways = [.. _killedGateways],
            Freezes = [.. _freezes],
            FrozenGateways = [.. _frozenGateways],
            StalledGateways =
            [
                .. cluster.Nodes.SelectMany(node =>
                    RecordFile.ReadStalls(node.RecordPath).Select(stall => (node.Address.Gateway.Authority, stall))),
            ],
            Rings = cluster.Watch.Rings,
        });
        Promise(Invariants.Name, violations.IsEmpty, Invariants.Sum(violations));
        await CheckFootprintsAsync(cluster).ConfigureAwait(false);
        if (history.StalledShare > 0.1)
        {
            ReportFigure(
                "the machine",
                $"too busy: the load stalled for {history.StalledShare:P0} of its time{(isShort ? "" : ". --short reduces the load")}");
        }

        return violations;
    }

    /// <summary>Promises that none of these rules was broken, for a row that promises just that.</summary>
    internal void PromiseUnbroken(string what, ImmutableArray<Violation> violations, params string[] rules)
    {
        var broken = violations.Where(violation => rules.Contains(violation.Invariant)).ToImmutableArray();
        Promise(what, broken.IsEmpty, Invariants.Sum(broken));
    }

    /// <summary>Reports a figure without a promise; null for what never happened.</summary>
    internal void ReportFigure(string what, TimeSpan? took) => ReportFigure(what, took is { } time ? $"{time.TotalSeconds:0.0##} s" : "never");

    /// <inheritdoc cref="ReportFigure(string, TimeSpan?)"/>
    internal void ReportFigure(string what, string measured) => Promise($"{what} (informational)", isKept: true, measured);

    /// <summary>Reports an exception as a broken promise, and appends its stack trace to <c>fault.txt</c>.</summary>
    internal async Task ReportExceptionAsync(string what, Exception exception)
    {
        Promise(what, isKept: false, exception.Message);
        HasThrown = true;
        await File.AppendAllLinesAsync(Path.Combine(folder, "fault.txt"), [exception.ToString()]).ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
        while (_made.TryPop(out var made))
        {
            try
            {
                await made.DisposeAsync().ConfigureAwait(false);
            }
            catch (Exception exception) // a load throws its callers' errors when it ends, and the nodes must still be stopped
            {
                await ReportExceptionAsync("the scenario stops cleanly", exception).ConfigureAwait(false);
            }
        }

        if (nodeNetwork.Network is { } network)
        {
            await network.HealAsync().ConfigureAwait(false);
        }

        _http.Dispose();
        _patience.Dispose();
    }

    private async Task CheckFootprintsAsync(Cluster cluster)
    {
        const string What = "memory and handles return to the baseline";
        if (!Baseline.CanCompare(cluster))
        {
            ReportFigure(What, "no process that still runs has a baseline");
            return;
        }

        var (_, grown) = await Baseline.WaitForReturnAsync(cluster, 60, Patience).ConfigureAwait(false);
        Promise(What, grown.Length == 0, grown.Length == 0 ? "yes" : grown);
    }
}
