using System.Diagnostics.CodeAnalysis;
using Mesh.Background;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Telemetry;

namespace Mesh.Workflows;

/// <summary>Runs one attempt with its timeout, and produces exactly one report for it. Thread-safe.</summary>
/// <param name="attempt">The attempt. This object releases its workflow object.</param>
/// <param name="definition">The workflow.</param>
/// <param name="node">This node.</param>
/// <param name="reporter">Knows the lease of the attempt.</param>
/// <param name="send">Sends the checkpoints.</param>
/// <param name="onEnded">Receives the report.</param>
[SuppressMessage("Reliability", "CA1001", Justification = "The token source has no timer, and an abandoned step may still use its token.")]
internal sealed class RunningStep(
    StepAttempt attempt, WorkflowDefinition definition, NodeContext node, StepReporter reporter, SendToInstance send,
    Action<RunningStep, StepReport> onEnded)
    : IThreadPoolWorkItem, IAttemptControl
{
    /// <summary>How long a step has to react to its token after a timeout, a drain, or the end of its instance.</summary>
    public static readonly TimeSpan ReactionTime = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _stop = new();
    private int _hasBegun; // also set if the attempt is stopped before it begins
    private int _hasEnded;
    private volatile bool _isStopped;
    private volatile bool _isInterrupted;
    private string? _timeoutCause;
    private ITimer? _timer;
    private ITimer? _checkpointTimer;
    private ITimer? _obsoleteTimer;
    private int _isObsolete;
    private volatile bool _hasReturned;
    private TimeSpan _timeLeft = attempt.Body.Options.Timeout; // at _runsSince
    private TimeSpan _runsSince; // monotonic time
    private volatile bool _waitsForConnection;

    public StepAttempt Attempt => attempt;

    /// <summary>Receives the attempt if it is abandoned.</summary>
    public required HungMethods Hangs { private get; init; }

    /// <summary>Returns whether a pause keeps an attempt from beginning.</summary>
    public required Func<StepAttempt, bool> IsHeld { private get; init; }

    /// <summary>Names the attempt if it is a suspect that runs alone.</summary>
    public required SuspectPace? Pace { private get; init; }

    public CancellationToken Token => _stop.Token;

    public IStepCheckpoints Checkpoints => field ??= new AttemptCheckpoints(this, definition, node, send);

    /// <summary>Null if the node has no budget of connections.</summary>
    public StepPools? Pools { private get; init; }

    public StepConnections? Connections { get; private set; }

    public bool IsStopped => _isStopped;

    public bool IsInterrupted => _isInterrupted;

    public bool IsNodeStopping => reporter.IsDraining;

    public string? TimeoutCause => Volatile.Read(ref _timeoutCause);

    public bool HasEnded => Volatile.Read(ref _hasEnded) == 1;

    /// <summary>After a pause of this process, or a slow commit, another attempt may already have recorded its result.</summary>
    private bool HasLostLease =>
        !reporter.HasLease(attempt.Origin.Key, attempt.Id) && definition.Safeguards.IsOn(Safeguard.StepsBeginWithinLease);

    public void Execute()
    {
        if (HasLostLease)
        {
            Stop();
        }
        else if (Interlocked.Exchange(ref _hasBegun, 1) == 0)
        {
            if (attempt.Worker.IsAlone)
            {
                Pace?.Announce($"the step '{attempt.Name}'", attempt.Origin.Key, definition.Service);
            }

            _ = RunAsync();
        }
    }

    /// <summary>Cancels the step's token. An attempt that has not begun ends at once.</summary>
    public void Stop()
    {
        _isStopped = true;
        if (Interlocked.Exchange(ref _hasBegun, 1) == 0)
        {
            attempt.Origin.Workflow.Release();
            End(new(attempt.Id, StepEnding.Interrupted) { HasNotBegun = true });
        }
        else if (!HasEnded)
        {
            WorkPool.Cancel(_stop);
        }
    }

    /// <summary>Stops the attempt because its node stops. An attempt that has timed out or was cancelled keeps its outcome.</summary>
    public void Interrupt()
    {
        if (!_isStopped)
        {
            _isInterrupted = true;
        }

        Stop();
    }

    /// <summary>Stops an attempt whose outcome its instance no longer wants, and abandons the attempt if it does not react.</summary>
    public void Discard()
    {
        Stop();
        if (!HasEnded && Interlocked.Exchange(ref _isObsolete, 1) == 0)
        {
            var timer = _obsoleteTimer = CreateTimer(_ => Abandon());
            timer.Change(ReactionTime, Timeout.InfiniteTimeSpan);
        }
    }

    public void ThrowIfMayNotBegin()
    {
        // A pause may have begun while the step waited for a connection.
        if (IsStopped || HasLostLease || (Connections is { HasBegun: false } && IsHeld(attempt)))
        {
            Stop();
            throw new OperationCanceledException(Token);
        }
    }

    public void CancelToken() => WorkPool.Cancel(_stop);

    /// <summary>Stops waiting for a step that ignores its token.</summary>
    public void Abandon()
    {
        if (!HasEnded)
        {
            var key = attempt.Origin.Key;
            node.ThrottledLog.Of($"{definition.Service}/{key}").StepAbandoned(attempt.Name, key, definition.Service);
            Hangs.CountAbandonment();
            Hangs.TryAdd(this, new($"the step '{attempt.Name}'", key, node.RequestClock.Monotonic(), () => _hasReturned));
            Connections?.Lease.CancelWait();
            End(attempt.CreateStopped(definition, node, TimeoutCause));
        }
    }

    public void OnCheckpointBegun() => SetCheckpointTimer(Timeout.InfiniteTimeSpan);

    public void OnCheckpointEnded() => SetCheckpointTimer(attempt.Body.Options.CheckpointTimeout ?? Timeout.InfiniteTimeSpan);

    private async Task RunAsync()
    {
        using var timer = _timer = CreateTimer(_ => OnTimer());
        using var checkpointTimer = _checkpointTimer = attempt.Body.Options.CheckpointTimeout is { } time
            ? CreateTimer(_ => TimeOut(
                $"The step stored no checkpoint for {time}. If it needs more time, raise StepOptions.CheckpointTimeout."))
            : null;
        Connections = Pools is null ? null : new(Pools, definition.Service, attempt.GetLabel(), OnWaitingForConnection);
        _runsSince = node.RequestClock.Monotonic();
        timer.Change(_timeLeft, Timeout.InfiniteTimeSpan);
        OnCheckpointEnded();
        var report = await attempt.RunAsync(definition, node, this).ConfigureAwait(false);
        _hasReturned = true;
        attempt.Origin.Workflow.Release();
        End(report);
    }

    /// <summary>Stops the step's timeouts during a wait, because a backlog is not the step's fault. Calls never overlap.</summary>
    private void OnWaitingForConnection(bool isWaiting)
    {
        _waitsForConnection = isWaiting;
        if (HasEnded || TimeoutCause is not null)
        {
            return;
        }

        var now = node.RequestClock.Monotonic();
        if (isWaiting)
        {
            _timeLeft = TimeSpan.FromTicks(Math.Max(1, (_timeLeft - (now - _runsSince)).Ticks));
        }

        _runsSince = now;
        _timer!.Change(isWaiting ? Timeout.InfiniteTimeSpan : _timeLeft, Timeout.InfiniteTimeSpan);
        OnCheckpointEnded();
    }

    private ITimer CreateTimer(TimerCallback callback) =>
        node.RequestClock.CreateTimer(callback, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

    private void SetCheckpointTimer(TimeSpan time)
    {
        if (!HasEnded)
        {
            _checkpointTimer?.Change(_waitsForConnection ? Timeout.InfiniteTimeSpan : time, Timeout.InfiniteTimeSpan);
        }
    }

    private void OnTimer()
    {
        if (TimeoutCause is null)
        {
            TimeOut($"The step did not end within {attempt.Body.Options.Timeout}. If it needs more time, raise StepOptions.Timeout.");
        }
        else
        {
            Abandon();
        }
    }

    private void TimeOut(string cause)
    {
        if (!HasEnded && Interlocked.CompareExchange(ref _timeoutCause, cause, null) is null)
        {
            _timer!.Change(ReactionTime, Timeout.InfiniteTimeSpan);
            Stop();
        }
    }

    private void End(StepReport report)
    {
        if (Interlocked.Exchange(ref _hasEnded, 1) == 0)
        {
            _obsoleteTimer?.Dispose();
            Connections?.Dispose();
            onEnded(this, report);
        }
    }
}
