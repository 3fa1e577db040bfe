using Microsoft.Extensions.Logging;

namespace Mesh.Workflows;

/// <summary>Log events about workflows: 2540 to 2599 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class WorkflowLog
{
    [LoggerMessage(2540, LogLevel.Error, "Workflow blocked: key '{Key}' of '{Service}' cannot continue. {Why}")]
    public static partial void WorkflowBlocked(this ILogger log, Exception? exception, string key, string service, string why);

    [LoggerMessage(2541, LogLevel.Information, "Workflow no longer blocked: key '{Key}' of '{Service}'")]
    public static partial void WorkflowUnblocked(this ILogger log, string key, string service);

    [LoggerMessage(2542, LogLevel.Warning, "Step failed: attempt {Attempt} of {MaxAttempts} of '{Step}' in key '{Key}' of '{Service}'")]
    public static partial void StepFailed(
        this ILogger log, Exception? exception, int attempt, object maxAttempts, string step, string key, string service);

    [LoggerMessage(
        2543,
        LogLevel.Warning,
        "Step lost: the node that ran '{Step}' in key '{Key}' of '{Service}' stopped reporting, so the step may run twice")]
    public static partial void StepLost(this ILogger log, string step, string key, string service);

    [LoggerMessage(
        2544,
        LogLevel.Warning,
        "Key '{Key}' of '{Service}' has ended without receiving {Count} of its signals, the first of which is '{Signal}'")]
    public static partial void SignalsNotReceived(this ILogger log, string key, string service, int count, string signal);

    [LoggerMessage(
        2545,
        LogLevel.Warning,
        "History is approaching its limit: key '{Key}' of '{Service}' has reached half of mesh.workflows.max-entries or max-history. Put "
        + "repeated work into LoopAsync")]
    public static partial void HistoryLarge(this ILogger log, string key, string service);

    [LoggerMessage(
        2546, LogLevel.Information, "Catching up: '{Operation}' was added to '{Service}' after key '{Key}' had passed it, and runs now")]
    public static partial void CatchingUp(this ILogger log, string operation, string service, string key);

    [LoggerMessage(2547, LogLevel.Warning, "Failed to report the steps of key '{Key}' of '{Service}'. The report is retried. Cause: {Why}")]
    public static partial void StepsNotReported(this ILogger log, string key, string service, string why);

    [LoggerMessage(2548, LogLevel.Information, "Workflow failed: key '{Key}' of '{Service}' has ended with {Code}: {Why}")]
    public static partial void WorkflowFailed(this ILogger log, string key, string service, string code, string why);

    [LoggerMessage(
        2549,
        LogLevel.Warning,
        "Step abandoned: '{Step}' in key '{Key}' of '{Service}' ignores its cancellation token, and may still be running")]
    public static partial void StepAbandoned(this ILogger log, string step, string key, string service);

    [LoggerMessage(2550, LogLevel.Warning, "Failed to dispose of an object of the workflow '{Service}', or of one of its dependencies")]
    public static partial void WorkflowDisposalFailed(this ILogger log, Exception exception, string service);

    [LoggerMessage(
        2551,
        LogLevel.Warning,
        "Exception in a workflow: the code of key '{Key}' of '{Service}' threw {Type}, and the instance continues. Unless a catch block "
        + "handled the exception, it has ended a branch that the method has not awaited yet")]
    public static partial void WorkflowBranchThrew(this ILogger log, Exception exception, string key, string service, string type);

    [LoggerMessage(
        2552,
        LogLevel.Warning,
        "Child workflow shared: '{Operation}' of {Parent} did not start key '{Key}' of '{Service}', and gets the outcome of the run that "
        + "'{First}' started. To give each operation its own child, use NewChild")]
    public static partial void ChildShared(this ILogger log, string operation, string parent, string key, string service, string first);

    [LoggerMessage(
        2553,
        LogLevel.Information,
        "Operation dropped: '{Operation}' in key '{Key}' of '{Service}' does not run, because the method has thrown")]
    public static partial void OperationDropped(this ILogger log, string operation, string key, string service);

    [LoggerMessage(2554, LogLevel.Warning, "Signal dropped: '{Signal}' arrived after key '{Key}' of '{Service}' had ended")]
    public static partial void SignalDropped(this ILogger log, string signal, string key, string service);

    [LoggerMessage(2555, LogLevel.Warning, "Workflow timed out: key '{Key}' of '{Service}' was terminated after {Timeout}")]
    public static partial void WorkflowTimedOut(this ILogger log, string key, string service, TimeSpan? timeout);

    [LoggerMessage(2556, LogLevel.Information, "Workflow retried: key '{Key}' of '{Service}' continues after it had failed with {Code}")]
    public static partial void WorkflowRetried(this ILogger log, string key, string service, string? code);

    [LoggerMessage(
        2557,
        LogLevel.Warning,
        "Workflow of a limit is missing: no node offers '{Service}', so the limit '{Limit}' gives its slots to other workflows. "
        + "Its steps ask again when a node offers it")]
    public static partial void LimitedWorkflowMissing(this ILogger log, string service, string limit);

    [LoggerMessage(
        2558,
        LogLevel.Warning,
        "Slot reclaimed: '{Step}' in key '{Key}' of '{Service}' held a slot of '{Limit}' without needing it. "
        + "This can happen after a message was dropped or parked")]
    public static partial void SlotReclaimed(this ILogger log, string step, string key, string service, string limit);

    [LoggerMessage(2559, LogLevel.Warning, "Failed to wake waiting instances of '{Service}'. They are woken later. Cause: {Why}")]
    public static partial void WaitersNotWoken(this ILogger log, string service, string why);

    [LoggerMessage(
        2560,
        LogLevel.Warning,
        "Failure not awaited: '{Operation}' in key '{Key}' of '{Service}' has failed, and the method has never seen that. Await the "
        + "operation. It failed with {Code}: {Why}")]
    public static partial void FailureNotAwaited(this ILogger log, string operation, string key, string service, string code, string why);

    [LoggerMessage(
        2561,
        LogLevel.Warning,
        "Task inspection is unavailable: Mesh cannot read the tasks of .NET {Runtime}, so a workflow's receive that has lost a race "
        + "still takes a signal. Cancel such receives with a token, or update Mesh")]
    public static partial void TaskInspectionUnavailable(this ILogger log, Version runtime);

    [LoggerMessage(
        2563,
        LogLevel.Warning,
        "Failed run replaced: a new run of key '{Key}' of '{Service}' has replaced a run that had failed, which can no longer be "
        + "retried. Check whether its work, including the signals that it had received, must be repeated. It failed with {Code}: {Why}")]
    public static partial void FailedRunReplaced(this ILogger log, string key, string service, string code, string why);

    [LoggerMessage(
        2564,
        LogLevel.Warning,
        "Call failed after its request was stored: key '{Key}' of '{Service}' keeps the request '{Request}', so the caller gets the "
        + "outcome Unknown. In a filter, refuse a workflow's request before next. Cause: {Why}")]
    public static partial void RequestKeptAfterFailure(
        this ILogger log, Exception? exception, string key, string service, string request, string why);

    [LoggerMessage(
        2566,
        LogLevel.Warning,
        "Start ignored: the instance '{Key}' of '{Service}' was canceled or terminated before it began, and stays so. To run it, start it "
        + "with WorkflowRestart, or use a new key.")]
    public static partial void StartIgnored(this ILogger log, string key, string service);

    [LoggerMessage(
        2570,
        LogLevel.Warning,
        "Signal may be unhandled: key '{Key}' of '{Service}' may not have read or finished {Count} of its signals, the first of which is "
        + "'{Signal}' in '{Receive}'. Check the instance's history. Race only the receive with RaceAsync, and handle the signal afterward")]
    public static partial void SignalsMayBeUnhandled(
        this ILogger log, string key, string service, int count, string signal, string receive);

    [LoggerMessage(
        2571,
        LogLevel.Warning,
        "Task inspection is limited: Mesh cannot read the async methods of '{Service}', because {Why}. A receive that has lost "
        + "Task.WhenAny can take a signal, and events 2551 and 2560 and the retry of a fan-out can be incomplete. Use RaceAsync")]
    public static partial void TaskInspectionLimited(this ILogger log, string service, string why);

    [LoggerMessage(
        2572,
        LogLevel.Warning,
        "Captured variables are not copied: the steps of '{Service}' can see later values of the method's variables, and the method's "
        + "own services, because {Why}. Capture only variables that never change, and get services from step.Services")]
    public static partial void ClosuresUnknown(this ILogger log, string service, string why);

    [LoggerMessage(
        2573,
        LogLevel.Warning,
        "Race loser completed: '{Operation}' of key '{Key}' of '{Service}' was in progress when its contender lost RaceAsync, and the "
        + "contender has completed anyway. Check that the workflow handles RaceWinner.AlsoCompleted and RaceCanceledException")]
    public static partial void RaceLoserCompleted(this ILogger log, string operation, string key, string service);

    [LoggerMessage(2574, LogLevel.Warning, "Wait canceled after a race: a contender began '{Operation}' of key '{Key}' of '{Service}' "
        + "after its race had ended, so the wait threw OperationCanceledException. If the wait is part of a compensation, move that code "
        + "after the race. Otherwise, pass the contender's token to the wait")]
    public static partial void RaceWaitCanceled(this ILogger log, string operation, string key, string service);

    [LoggerMessage(2575, LogLevel.Warning, "Race result not delivered: the contender that began with '{Operation}' of key '{Key}' of "
        + "'{Service}' has completed, but the method did not get its result. If another contender has failed, catch that exception inside "
        + "that contender. Otherwise return the result, and pass the contenders to RaceAsync in a RaceContenders list")]
    public static partial void RaceResultMissed(this ILogger log, string operation, string key, string service);
}
