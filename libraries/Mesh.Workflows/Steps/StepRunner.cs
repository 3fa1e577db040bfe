using Mesh.Primitives;
using Mesh.Services;
using Mesh.Telemetry;

namespace Mesh.Workflows;

/// <summary>Runs the steps of one workflow on this node. Thread-safe.</summary>
internal sealed class StepRunner : IDrainParticipant, IDisposable
{
    /// <summary>No attempt begins while this many results, beyond one for each worker, wait in memory for their commits.</summary>
    private const int MaxUnreported = 10_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, RunningStep> _steps = []; // those that have not ended, by the IDs of their attempts
    private readonly Dictionary<string, Worker> _suspects = []; // of the steps that were running in a crash, by the IDs of their attempts
    private readonly WorkflowDefinition _definition;
    private readonly NodeContext _node;
    private readonly EngineHost _host;
    private readonly Action<StepEnding> _onEnded;
    private readonly SendToInstance _send;
    private readonly StepReporter _reporter;
    private readonly EarlyReleases _releases;
    private readonly StepPools? _pools;
    private readonly Func<StepAttempt, bool> _isHeld;
    private volatile bool _isDraining;

    /// <param name="definition">The workflow.</param>
    /// <param name="node">This node.</param>
    /// <param name="send">Sends the reports.</param>
    /// <param name="host">The cluster and the store.</param>
    /// <param name="onEnded">Called for each attempt.</param>
    public StepRunner(WorkflowDefinition definition, NodeContext node, SendToInstance send, EngineHost host, Action<StepEnding> onEnded)
    {
        (_definition, _node, _send, _host, _onEnded) = (definition, node, send, host, onEnded);
        _reporter = new(definition, node, send, Stop) { OnReported = OnReported, Discard = Discard };
        _releases = new(host.Calls);
        _pools = host.Pools is null ? null : new(host.Pools);
        _isHeld = attempt => IsPaused || host.Pauses.HoldsSlot(attempt.Body.Options.Limit, attempt.Body.Options.Partition);
        Workers = new(
            definition,
            node,
            host,
            () => !_isDraining && !node.IsResetting && !IsPaused && Active < definition.Settings.Steps + MaxUnreported);
    }

    public WorkerPool Workers { get; }

    /// <inheritdoc cref="IWorkflowOperations.ActiveSteps"/>
    public int Active => _reporter.Count;

    public bool IsDraining => _isDraining;

    /// <summary>The attempts that have not ended.</summary>
    public IEnumerable<StepAttempt> Running => GetSteps().Select(step => step.Attempt);

    private bool IsPaused => _host.Pauses.HoldsService(_definition.Service);

    /// <summary>Returns the limit of each running step, or null for a step without a limit.</summary>
    public string?[] ListRunningLimits() => Array.ConvertAll(GetSteps(), step => step.Attempt.Body.Options.Limit);

    /// <summary>Whether an attempt is on this node, so that it is not lost even if its lease has expired.</summary>
    public bool Has(string key, string attempt) => _reporter.Contains(key, attempt);

    /// <summary>Runs an attempt on the worker that its turn has reserved.</summary>
    /// <param name="attempt">The attempt.</param>
    /// <param name="leasedAt">When the turn began that gave the attempt its first lease, as monotonic time.</param>
    public void Start(StepAttempt attempt, TimeSpan leasedAt)
    {
        _reporter.Add(attempt.Origin.Key, attempt.Id, leasedAt);
        if (!TryAcquire(attempt))
        {
            _reporter.Report(attempt.Origin.Key, new(attempt.Id, StepEnding.Interrupted) { HasNotBegun = true });
            return;
        }

        var step = new RunningStep(attempt, _definition, _node, _reporter, _send, OnEnded)
        {
            Hangs = _host.Hangs,
            IsHeld = _isHeld,
            Pace = _host.Pace,
            Pools = _pools,
        };
        bool isDraining;
        lock (_lock)
        {
            _steps[attempt.Id] = step;
            isDraining = _isDraining;
            if (attempt.Worker.Kind is not null)
            {
                _suspects[attempt.Id] = attempt.Worker;
            }
        }

        if (isDraining)
        {
            step.Stop();
        }
        else
        {
            _host.Calls.Run(step);
        }
    }

    /// <summary>Cancels those of some attempts that are on this node.</summary>
    public void Stop(IEnumerable<string> attempts)
    {
        foreach (var attempt in attempts)
        {
            Find(attempt)?.Stop();
        }
    }

    /// <summary>Cancels attempts whose outcomes their instances no longer want, and frees their workers even if they ignore that.</summary>
    public void Discard(IEnumerable<string> attempts)
    {
        foreach (var attempt in attempts)
        {
            Find(attempt)?.Discard();
        }
    }

    /// <summary>Cancels all attempts on this node.</summary>
    public void StopAll() => Array.ForEach(GetSteps(), step => step.Interrupt());

    /// <summary>Gives running steps a grace period, and then hands them back without counting an attempt.</summary>
    public async Task DrainAsync(TimeSpan timeLeft, CancellationToken cancellationToken)
    {
        if (!_definition.Safeguards.IsOn(Safeguard.DrainSteps))
        {
            return;
        }

        _isDraining = _reporter.IsDraining = true;
        var began = _node.Clock.Monotonic();
        var grace = _definition.Settings.StopGrace < timeLeft / 2 ? _definition.Settings.StopGrace : timeLeft / 2;
        await WaitAsync(grace).ConfigureAwait(false);
        StopAll();
        await WaitAsync(RunningStep.ReactionTime).ConfigureAwait(false);

        // All waits end first. Otherwise each abandoned step would pass its place in the budget to the next one.
        Array.ForEach(GetSteps(), step => step.Connections?.Lease.CancelWait());
        Array.ForEach(GetSteps(), step => step.Abandon());
        await WaitAsync(timeLeft - (_node.Clock.Monotonic() - began)).ConfigureAwait(false);

        async Task WaitAsync(TimeSpan time) => await _reporter.WaitUntilEmptyAsync()
            .WaitAsync(time > TimeSpan.Zero ? time : TimeSpan.Zero, _node.Clock, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public void Dispose()
    {
        _isDraining = true;
        _reporter.Dispose();
        StopAll();
    }

    /// <summary>
    /// Returns false if a pause began during the commit, the commit outlasted a lease, or a later message of that commit has dropped the
    /// execution.
    /// </summary>
    private bool TryAcquire(StepAttempt attempt)
    {
        if (_isHeld(attempt) || !attempt.Origin.Workflow.TryAcquire())
        {
            Workers.Cancel(attempt.Worker);
            return false;
        }

        if (!Workers.TryBegin(attempt.Worker))
        {
            attempt.Origin.Workflow.Release();
            return false;
        }

        return true;
    }

    private RunningStep? Find(string attempt)
    {
        lock (_lock)
        {
            return _steps.GetValueOrDefault(attempt);
        }
    }

    private RunningStep[] GetSteps()
    {
        lock (_lock)
        {
            return [.. _steps.Values];
        }
    }

    private void OnEnded(RunningStep step, StepReport report)
    {
        var attempt = step.Attempt;
        lock (_lock)
        {
            _steps.Remove(attempt.Id);
        }

        Workers.End();
        if (attempt.ContendedSlot is { } ticket && _definition.Safeguards.IsOn(Safeguard.EndedAttemptsRelease)
            && _node.RequestClock.Monotonic() - attempt.Worker.ReservedAt >= EarlyReleases.MinDuration)
        {
            _releases.Add(ticket);
        }

        _onEnded(report.Ending);
        _reporter.Report(attempt.Origin.Key, report);
    }

    /// <summary>Lets the next suspect begin. Before this attempt's end was stored, a crash would have counted against both.</summary>
    private void OnReported(string attempt)
    {
        Worker? worker;
        lock (_lock)
        {
            if (!_suspects.Remove(attempt, out worker))
            {
                return;
            }
        }

        Workers.EndSuspicion(worker);
    }
}
