using Mesh.Primitives;
using Mesh.Services;
using Mesh.Telemetry;

namespace Mesh.Workflows;

/// <summary>Runs the steps of one workflow on this node, up to its limit at a time. Thread-safe.</summary>
internal sealed class StepRunner : IDrainParticipant, IDisposable
{
    /// <summary>How many attempts can wait for each one that runs. Further steps stay in the store, and their keys try again.</summary>
    private const int WaitingPerSlot = 10;

    private const int MinWaiting = 1_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, RunningStep> _steps = []; // those that have not ended, by the IDs of their attempts
    private readonly Queue<RunningStep> _waiting = new();
    private readonly WorkflowDefinition _definition;
    private readonly NodeContext _node;
    private readonly Action<IThreadPoolWorkItem> _pool;
    private readonly Action<StepEnding> _onEnded;
    private readonly SendToInstance _send;
    private readonly StepReporter _reporter;
    private volatile bool _isDraining;
    private int _running;

    /// <param name="definition">The workflow.</param>
    /// <param name="node">This node.</param>
    /// <param name="send">Sends the reports.</param>
    /// <param name="pool">Runs the steps; null for the thread pool.</param>
    /// <param name="onEnded">Called for each attempt.</param>
    public StepRunner(WorkflowDefinition definition, NodeContext node, SendToInstance send, Action<IThreadPoolWorkItem>? pool, Action<StepEnding> onEnded)
    {
        (_definition, _node, _send, _onEnded) = (definition, node, send, onEnded);
        _pool = pool ?? (static item => WorkPool.Queue(item, preferLocal: false));
        _reporter = new(definition, node, send, Stop);
    }

    /// <inheritdoc cref="IWorkflowOperations.ActiveSteps"/>
    public int Active => _reporter.Count;

    public bool IsDraining => _isDraining;

    /// <summary>How many further attempts this node can take.</summary>
    public int Capacity => _isDraining ? 0 : Math.Max(_definition.Settings.Steps * WaitingPerSlot, MinWaiting) + _definition.Settings.Steps - Active;

    /// <summary>Whether an attempt is on this node, so that it is not lost even if its lease has expired.</summary>
    public bool Has(string key, string attempt) => _reporter.Contains(key, attempt);

    /// <summary>Runs an attempt as soon as the limit allows.</summary>
    /// <param name="attempt">The attempt.</param>
    /// <param name="leasedAt">When the turn began that gave the attempt its first lease, as monotonic time.</param>
    public void Start(StepAttempt attempt, TimeSpan leasedAt)
    {
        _reporter.Add(attempt.Origin.Key, attempt.Id, leasedAt);
        if (!attempt.Origin.Workflow.TryAcquire()) // a later message of the same commit has dropped the execution
        {
            _reporter.Report(attempt.Origin.Key, new(attempt.Id, StepEnding.Interrupted));
            return;
        }

        var step = new RunningStep(attempt, _definition, _node, _reporter, _send, OnEnded);
        bool isDraining;
        lock (_lock)
        {
            _steps[attempt.Id] = step;
            isDraining = _isDraining;
            if (!isDraining)
            {
                _waiting.Enqueue(step);
            }
        }

        if (isDraining)
        {
            step.Stop();
        }

        BeginWaiting();
    }

    /// <summary>Cancels those of some attempts that are on this node.</summary>
    public void Stop(IEnumerable<string> attempts)
    {
        foreach (var attempt in attempts)
        {
            RunningStep? step;
            lock (_lock)
            {
                step = _steps.GetValueOrDefault(attempt);
            }

            step?.Stop();
        }
    }

    /// <summary>Gives running steps a grace period, and then hands them back without counting an attempt.</summary>
    public async Task DrainAsync(TimeSpan timeLeft, CancellationToken cancellationToken)
    {
        if (!_definition.Applies(WorkflowRule.Drain))
        {
            return;
        }

        _isDraining = _reporter.IsDraining = true;
        var began = _node.Clock.Monotonic();
        var grace = _definition.Settings.StopGrace < timeLeft / 2 ? _definition.Settings.StopGrace : timeLeft / 2;
        Array.ForEach(FindSteps(step => !step.HoldsSlot), step => step.Stop());
        await WaitAsync(grace).ConfigureAwait(false);
        Array.ForEach(FindSteps(_ => true), step => step.Stop());
        await WaitAsync(RunningStep.ReactionTime).ConfigureAwait(false);
        Array.ForEach(FindSteps(_ => true), step => step.Abandon());
        await WaitAsync(timeLeft - (_node.Clock.Monotonic() - began)).ConfigureAwait(false);

        async Task WaitAsync(TimeSpan time) => await _reporter.WaitUntilEmptyAsync()
            .WaitAsync(time > TimeSpan.Zero ? time : TimeSpan.Zero, _node.Clock, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public void Dispose()
    {
        _isDraining = true;
        _reporter.Dispose();
        Array.ForEach(FindSteps(_ => true), step => step.Stop());
    }

    private RunningStep[] FindSteps(Func<RunningStep, bool> condition)
    {
        lock (_lock)
        {
            return [.. _steps.Values.Where(condition)];
        }
    }

    private void OnEnded(RunningStep step, StepReport report)
    {
        lock (_lock)
        {
            _steps.Remove(step.Attempt.Id);
            _running -= step.HoldsSlot ? 1 : 0;
        }

        BeginWaiting();
        _onEnded(report.Ending);
        _reporter.Report(step.Attempt.Origin.Key, report);
    }

    private void BeginWaiting()
    {
        while (TakeSlot() is { } step)
        {
            _pool(step);
        }
    }

    private RunningStep? TakeSlot()
    {
        lock (_lock)
        {
            while (!_isDraining && _running < _definition.Settings.Steps && _waiting.TryDequeue(out var step))
            {
                if (_steps.ContainsKey(step.Attempt.Id))
                {
                    step.HoldsSlot = true;
                    _running++;
                    return step;
                }
            }

            return null;
        }
    }
}
