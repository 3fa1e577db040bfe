using Mesh.Keys;
using Mesh.Telemetry;

namespace Mesh.Workflows;

/// <summary>Logs and counts what happens to the instances of one workflow on this node. Thread-safe.</summary>
internal sealed class WorkflowMonitor(string service, NodeContext node) : IDisposable
{
    private readonly long[] _ended = new long[Enum.GetValues<WorkflowPhase>().Length];
    private readonly long[] _attempts = new long[Enum.GetValues<StepEnding>().Length];
    private long _started;
    private long _replays;
    private long _lostAttempts;
    private long _inspections;
    private long _unhandledSignals;

    public BlockedInstances Blocked { get; } = new(service, node);

    public long Started => Volatile.Read(ref _started);

    public long Replays => Volatile.Read(ref _replays);

    public long LostAttempts => Volatile.Read(ref _lostAttempts);

    public long Inspections => Volatile.Read(ref _inspections);

    public long UnhandledSignals => Volatile.Read(ref _unhandledSignals);

    public long CountEnded(WorkflowPhase phase) => Volatile.Read(ref _ended[(int)phase]);

    public long CountAttempts(StepEnding ending) => Volatile.Read(ref _attempts[(int)ending]);

    public void OnReplay() => Interlocked.Increment(ref _replays);

    public void OnAttemptEnded(StepEnding ending) => Interlocked.Increment(ref _attempts[(int)ending]);

    public void OnSignalDropped(string key, string signal) =>
        node.ThrottledLog.Of($"{service} {signal}").SignalDropped(signal, key, service);

    public void OnChildShared(string key, ChildWatch first, ReplyAddress parent, ChildWatch watch) =>
        node.ThrottledLog.Of(service).ChildShared(watch.Operation!, $"{parent.Service}/{parent.Key}", key, service, first.Operation!);

    /// <summary>Called after the commit of a turn.</summary>
    public void OnCommitted(string key, Instance before, TurnResult result)
    {
        var after = result.Instance;
        if (before.Id != after.Id)
        {
            Interlocked.Increment(ref _started);
            ObserveReplacement(key, before);
        }
        else if (before.HasFailed)
        {
            node.ThrottledLog.Of(service).WorkflowRetried(key, service, before.Error?.Code);
        }

        Interlocked.Add(ref _inspections, result.Inspections);
        foreach (var step in result.Lost)
        {
            Interlocked.Increment(ref _lostAttempts);
            node.ThrottledLog.Of(service).StepLost(step, key, service);
        }

        foreach (var operation in result.Late)
        {
            node.ThrottledLog.Of(service).CatchingUp(operation, service, key);
        }

        foreach (var operation in result.Dropped)
        {
            node.ThrottledLog.Of(service).OperationDropped(operation, key, service);
        }

        foreach (var failure in result.Unobserved)
        {
            var error = failure.Error!;
            node.ThrottledLog.Of($"{service} {error.Code}").FailureNotAwaited(failure.Name, key, service, error.Code, error.Message);
        }

        foreach (var exception in result.Thrown)
        {
            var type = exception.GetType().Name;
            node.ThrottledLog.Of($"{service} {type}").WorkflowBranchThrew(exception, key, service, type);
        }

        foreach (var operation in result.CompletedLosers)
        {
            node.ThrottledLog.Of(service).RaceLoserCompleted(operation, key, service);
        }

        foreach (var operation in result.MissedResults)
        {
            node.ThrottledLog.Of(service).RaceResultMissed(operation, key, service);
        }

        foreach (var wait in result.RefusedWaits)
        {
            node.ThrottledLog.Of(service).RaceWaitCanceled(wait, key, service);
        }

        if (result.Unhandled is [var signal, ..]) // not throttled, because each key may need a repair
        {
            Interlocked.Add(ref _unhandledSignals, result.Unhandled.Count);
            node.Log.SignalsMayBeUnhandled(key, service, result.Unhandled.Count, signal.Method, signal.Receive);
        }

        if (after.IsLarge && !before.IsLarge)
        {
            node.ThrottledLog.Of(service).HistoryLarge(key, service);
        }

        ObserveBlock(key, before, result);
        if (!after.IsActive)
        {
            ObserveEnd(key, after);
        }
    }

    public void OnStartIgnored(string key) => node.ThrottledLog.Of(service).StartIgnored(key, service);

    public void Dispose() => Blocked.Dispose();

    /// <summary>The event is not throttled, because no list of failed instances shows the key any longer.</summary>
    private void ObserveReplacement(string key, Instance earlier)
    {
        if (earlier is { HasFailed: true, Error: { } error })
        {
            node.Log.FailedRunReplaced(key, service, error.Code, error.ToPublic(showsCause: true).Message);
        }
    }

    private void ObserveBlock(string key, Instance before, TurnResult result)
    {
        if (result.Instance is { Phase: WorkflowPhase.Blocked, Error: { } reason, BlockedAt: { } since })
        {
            Blocked.Add(key, since);
            if (before.Phase != WorkflowPhase.Blocked || before.Error?.Message != reason.Message)
            {
                node.ThrottledLog.Of($"{service} {reason.Code}").WorkflowBlocked(
                    result.Fault?.InnerException, key, service, reason.ToPublic(showsCause: true).Message);
            }
        }
        else if (before.Phase == WorkflowPhase.Blocked)
        {
            Blocked.Remove(key);
            node.ThrottledLog.Of(service).WorkflowUnblocked(key, service);
        }
    }

    private void ObserveEnd(string key, Instance instance)
    {
        Interlocked.Increment(ref _ended[(int)instance.Phase]);
        if (instance is { Phase: WorkflowPhase.Failed, Error: { } error })
        {
            node.ThrottledLog.Of($"{service} {error.Code}").WorkflowFailed(key, service, error.Code, error.Message);
        }

        if (instance.HasTimedOut)
        {
            node.ThrottledLog.Of(service).WorkflowTimedOut(key, service, instance.Timeout);
        }

        if (instance.Signals is [var first, ..])
        {
            node.ThrottledLog.Of(service).SignalsNotReceived(key, service, instance.Signals.Count, first.Method);
        }
    }
}
