using System.Diagnostics.CodeAnalysis;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Workflows;

/// <summary>Runs one attempt with its timeout, and produces exactly one report for it. Thread-safe.</summary>
/// <param name="attempt">The attempt. This object releases its workflow object.</param>
/// <param name="definition">The workflow.</param>
/// <param name="node">This node.</param>
/// <param name="reporter">Knows the lease of the attempt.</param>
/// <param name="onEnded">Receives the report.</param>
[SuppressMessage("Reliability", "CA1001", Justification = "The token source has no timer, and an abandoned step may still use its token.")]
internal sealed class RunningStep(
    StepAttempt attempt, WorkflowDefinition definition, NodeContext node, StepReporter reporter, Action<RunningStep, StepReport> onEnded)
    : IThreadPoolWorkItem
{
    /// <summary>How long a step has to react to its token after a timeout or a drain.</summary>
    public static readonly TimeSpan ReactionTime = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _stop = new();
    private int _hasBegun; // also set if the attempt is stopped before it begins
    private int _hasEnded;
    private volatile bool _hasTimedOut;
    private ITimer? _timer;

    public StepAttempt Attempt => attempt;

    public bool HasEnded => Volatile.Read(ref _hasEnded) == 1;

    /// <summary>Whether the attempt counts toward the node's limit of running steps. Guarded by the runner's lock.</summary>
    public bool HoldsSlot { get; set; }

    public void Execute()
    {
        // After a pause of this process, or a long wait for a slot, another attempt may already have recorded its result.
        if (!reporter.HasLease(attempt.Origin.Key, attempt.Id) && definition.Applies(WorkflowRule.StepsBeginWithinLease))
        {
            Stop();
        }
        else if (Interlocked.Exchange(ref _hasBegun, 1) == 0)
        {
            _ = RunAsync();
        }
    }

    /// <summary>Cancels the step's token. An attempt that has not begun ends at once.</summary>
    public void Stop()
    {
        if (Interlocked.Exchange(ref _hasBegun, 1) == 0)
        {
            attempt.Origin.Workflow.Release();
            End(new(attempt.Id, StepEnding.Interrupted));
        }
        else if (!HasEnded)
        {
            WorkPool.Cancel(_stop);
        }
    }

    /// <summary>Stops waiting for a step that ignores its token.</summary>
    public void Abandon()
    {
        if (!HasEnded)
        {
            node.ThrottledLog.Of(definition.Service).StepAbandoned(attempt.Name, attempt.Origin.Key, definition.Service);
            End(_hasTimedOut ? attempt.CreateTimeout(definition, node.ThrottledLog) : new(attempt.Id, StepEnding.Interrupted));
        }
    }

    private async Task RunAsync()
    {
        using var timer = _timer = node.RequestClock.CreateTimer(_ => OnTimer(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        timer.Change(attempt.Body.Options.Timeout, Timeout.InfiniteTimeSpan);
        var report = await attempt.RunAsync(definition, node, () => _hasTimedOut, _stop.Token).ConfigureAwait(false);
        attempt.Origin.Workflow.Release();
        End(report);
    }

    private void OnTimer()
    {
        if (_hasTimedOut)
        {
            Abandon();
        }
        else if (!HasEnded)
        {
            _hasTimedOut = true;
            _timer!.Change(ReactionTime, Timeout.InfiniteTimeSpan);
            Stop();
        }
    }

    private void End(StepReport report)
    {
        if (Interlocked.Exchange(ref _hasEnded, 1) == 0)
        {
            onEnded(this, report);
        }
    }
}
