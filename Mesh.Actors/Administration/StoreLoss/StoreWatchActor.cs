using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>
/// Checks whether the store accepts this node's writes, and makes the node leave if only other nodes can write. The actor's path is
/// <c>/user/mesh/store</c>. <see cref="StoreLossPolicy"/> makes the decisions.
/// </summary>
internal sealed class StoreWatchActor : ReceiveActor, IWithTimers
{
    internal const string AlarmKind = "store-lost";

    /// <summary>The time limit of a check. It is longer than one connection attempt, because several hosts may have to be tried.</summary>
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(6);

    private readonly NodeContext _node;
    private readonly StoreConnection _connection;
    private readonly StoreHealth _health;
    private readonly bool _trustsLease;
    private readonly TimeSpan _interval;
    private readonly Quorum _voters;
    private readonly INodeQueryClient _queryClient;
    private readonly Action<int, string> _leave;
    private readonly Action<StoreFault?> _setFault;
    private readonly Action<ImmutableArray<Alarm>> _publish;
    private readonly StoreFindingsReporter _findings;
    private MeshView _view = MeshView.Empty;
    private TimeSpan? _failingAloneSince;
    private StoreFault? _published;
    private StateStore? _checkedStore; // set by each check: the store may be closed when the result arrives
    private bool _isChecking;
    private bool _hasBlamedProcessor; // the last logged failure was event 3304
    private long _checks;

    /// <param name="node">The node's name, clock and log.</param>
    /// <param name="connection">The store.</param>
    /// <param name="health">Checks the store.</param>
    /// <param name="trustsLease">Whether reads continue while the store accepts no writes.</param>
    /// <param name="interval">The time between two checks.</param>
    /// <param name="voters">The voters.</param>
    /// <param name="queryClient">Queries the other nodes.</param>
    /// <param name="leave">Makes this node drain, leave the cluster and stop, with an exit code and a reason.</param>
    /// <param name="setFault">Receives what is wrong with the store, or null.</param>
    /// <param name="publish">Receives all alarms of this kind whenever they change.</param>
    public StoreWatchActor(
        NodeContext node,
        StoreConnection connection,
        StoreHealth health,
        bool trustsLease,
        TimeSpan interval,
        Quorum voters,
        INodeQueryClient queryClient,
        Action<int, string> leave,
        Action<StoreFault?> setFault,
        Action<ImmutableArray<Alarm>> publish)
    {
        (_node, _interval, _voters, _queryClient) = (node, interval, voters, queryClient);
        (_connection, _health, _trustsLease) = (connection, health, trustsLease);
        (_leave, _setFault, _publish) = (leave, setFault, publish);
        _findings = new(node);
        Receive<MeshView>(view => _view = view);
        Receive<Check>(_ => OnCheck());
        Receive<Reached>(_ => OnReached());
        Receive<Lost>(lost => OnLost(lost.Since, lost.Facts));
        Receive<Status.Failure>(_ => _isChecking = false); // the next check retries
    }

    public required Func<bool> StandsAside { get; init; }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Timers.StartPeriodicTimer("check", Check.Instance, _interval);

    private void OnCheck()
    {
        if (!_isChecking && _connection.IsOpen)
        {
            _isChecking = true;
            _checkedStore = _connection.Store;

            // Once other nodes could write, a sample without those nodes must not restart the time until this node leaves.
            var usesSample = _view.Self is { IsReplica: true } && _failingAloneSince is null;
            CheckStoreAsync(_view, usesSample, _checks++).PipeTo(Self);
        }
    }

    private async Task<object> CheckStoreAsync(MeshView view, bool usesSample, long check)
    {
        var startedAt = _node.Clock.Monotonic();
        using var timeout = new CancellationTokenSource(CheckTimeout, _node.Clock);
        if (await _health.CheckAsync(timeout.Token).ConfigureAwait(false))
        {
            return Reached.Instance;
        }

        string[] peers = [.. _queryClient.Nodes.Where(node => node != _node.Name)];
        var first = usesSample ? StoreLossPolicy.SamplePeers(_node.Name, peers, check) : peers;
        var answers = await AskAsync(first).ConfigureAwait(false);
        if (answers.Any(answer => answer.Value is { TakesWrites: true }))
        {
            var remaining = await AskAsync(peers.Except(first)).ConfigureAwait(false);
            answers = [.. answers, .. remaining];
        }

        return new Lost(startedAt, new StoreLossFacts(view, _voters, [.. answers]));
    }

    private Task<NodeAnswer<StoreAnswer>[]> AskAsync(IEnumerable<string> nodes) =>
        Task.WhenAll(nodes.Select(node => _queryClient.AskAsync(node, NodeQueryKinds.Store, Nothing.Instance, CancellationToken.None)));

    private void OnReached()
    {
        _isChecking = false;
        _failingAloneSince = null;
        Publish(null);
        if (_checkedStore is not null)
        {
            MaintenanceAlarms.Update(_node, _checkedStore.Maintenance);
            _findings.Update(_checkedStore.Findings);
        }

        // A replica stands aside only if its checks are slow without a break, because its peers cannot miss such a period.
        if (_health.WasLate && _view.Self is { IsReplica: true })
        {
            OnCheck();
        }
    }

    private void OnLost(TimeSpan since, StoreLossFacts facts)
    {
        _isChecking = false;
        _checkedStore?.Maintenance.Reset();
        var reason = _health.CheckError?.TrimEnd('.');

        // The check needs the thread pool, and other replicas already serve the keys of one that stands aside.
        if (!facts.OthersDoBetter || (_node.IsPoolStarved && StandsAside()))
        {
            _failingAloneSince = null; // moving this node's keys to other nodes would not help
            var requests = _trustsLease ? "change" : "read or change";
            Publish(new($"the state store is not accepting writes: {reason}. Requests that {requests} state fail.", OthersDoBetter: false));
            return;
        }

        // The first failure alone proves nothing: this node may have been frozen during the check.
        var step = StoreLossPolicy.Judge(
            facts with { WorseFor = _failingAloneSince is { } before ? _node.Clock.Monotonic() - before : TimeSpan.Zero });
        _failingAloneSince ??= since;
        var message = $"this node cannot write to the state store, but other nodes can: {reason}."
            + (step == StoreLossStep.Stay ? " The node stays in the cluster, because the cluster would otherwise lose its quorum." : "");
        Publish(new(message, OthersDoBetter: true));
        if (step == StoreLossStep.Leave)
        {
            _leave(ExitCode.Removed, message);
        }
    }

    private void Publish(StoreFault? fault)
    {
        if (fault != _published)
        {
            Log(fault);
            _published = fault;
            _setFault(fault);
            _publish(fault is null ? [] : [new(AlarmKind, _node.Name, [_node.Name], $"{_node.Name}: {fault.Why}")]);
        }
        else if (_hasBlamedProcessor && fault is not null)
        {
            Log(fault); // the processor may have recovered, while the store has not
        }
    }

    private void Log(StoreFault? fault)
    {
        if (fault is null)
        {
            _node.Log.StoreTakesWritesAgain();
            return;
        }

        if (!StoreLossPolicy.HasNewCause(_published, fault) && (!_hasBlamedProcessor || _node.IsPoolStarved))
        {
            return;
        }

        // A short delay, which raises the node's doubt for half a minute, does not explain a check that has failed.
        _hasBlamedProcessor = _node.IsPoolStarved;
        if (_hasBlamedProcessor)
        {
            _node.Log.StoreCheckStarved(_health.CheckError ?? "");
        }
        else if (fault.OthersDoBetter)
        {
            _node.Log.StoreLostAlone(fault.Why);
        }
        else
        {
            _node.Log.StoreTakesNoWrites(_health.CheckError ?? "");
        }
    }

    private sealed class Check : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static Check Instance { get; } = new();
    }

    private sealed record Lost(TimeSpan Since, StoreLossFacts Facts) : INoSerializationVerificationNeeded;

    private sealed class Reached : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static Reached Instance { get; } = new();
    }
}
