using System.Text.Json;

namespace Mesh.Workflows;

/// <summary>
/// The methods that Mesh adds to every workflow, each with a dollar sign before its name. Only nodes can call them. Messages, reminders and
/// nodes of neighboring versions depend on these names.
/// </summary>
[MeshService("mesh-workflow")]
internal interface IWorkflowSystem
{
    /// <summary>Called by the instance's reminder, and by a free worker.</summary>
    ValueTask WakeAsync();

    /// <summary>Makes the instance's reminder due. Unlike a call, a reminder that crashes its process is counted and parked.</summary>
    ValueTask RemindAsync();

    /// <summary>Loads and replays an instance that is near the front of a queue. It changes nothing.</summary>
    ValueTask PrepareAsync();

    /// <summary>Takes <see cref="StepReports"/>, and returns a <see cref="StepReportAnswer"/>.</summary>
    ValueTask<RawJson> ReportAsync(RawJson reports);

    /// <summary>Takes the answer to a call. See <see cref="Keys.ReplyAddress"/>.</summary>
    ValueTask AnswerAsync(string id, string? value, string? code, string? message, string? details);

    /// <summary>Sends the result to a parent, now or when the instance ends.</summary>
    ValueTask WatchAsync(RawJson parent);

    /// <summary>Stops a start of a child that has failed. A queued start finds this message behind it in the mailbox.</summary>
    ValueTask WithdrawAsync(string id);

    /// <summary>Sends the final phase to an <see cref="EndWaiter"/>, now or when the instance ends.</summary>
    ValueTask AwaitEndAsync(RawJson waiter);

    /// <summary>Removes an <see cref="EndWaiter"/>.</summary>
    ValueTask StopAwaitingAsync(RawJson waiter);

    /// <summary>Takes a <see cref="StepCheckpoint"/>, and returns a <see cref="CheckpointAnswer"/>.</summary>
    ValueTask<RawJson> CheckpointAsync(RawJson checkpoint);

    /// <summary>Takes a <see cref="SlotGrant"/>.</summary>
    ValueTask GrantAsync(RawJson grant);

    /// <summary>Takes a <see cref="SlotTicket"/> that its limit has removed from the queue.</summary>
    ValueTask AskAgainAsync(RawJson ticket);

    /// <summary>Takes a <see cref="SignalDelivery"/>, and returns a <see cref="RequestReceipt"/>.</summary>
    ValueTask<RawJson> RequestAsync(RawJson request);

    /// <summary>Returns the <see cref="RequestReceipt"/> of a request when that has its answer, or after a moment.</summary>
    [ReadOnly]
    ValueTask<RawJson> AwaitAnswerAsync(string id, CancellationToken cancellationToken);

    ValueTask<WorkflowStatus<JsonElement?>> RetryAsync();

    /// <summary>Returns whether <see cref="RetryAsync"/> would continue the instance. It changes nothing.</summary>
    ValueTask<bool> CanRetryAsync();

    /// <summary>Ends the pause of each step that waits for its next attempt.</summary>
    ValueTask<WorkflowStatus<JsonElement?>> RetryStepsAsync();

    /// <summary>Ends the next sleep of a run that only sleeps. Returns false if the instance has moved on.</summary>
    ValueTask<bool> EndSleepAsync(string run);

    /// <summary>Terminates a run that is active, or deletes a run that has ended. Returns false if the instance has moved on.</summary>
    /// <param name="run">The ID of the run.</param>
    /// <param name="state">
    /// The name of its <see cref="BackgroundState"/>, or <see cref="InstanceStates.NotBegun"/>; empty for a run that has ended without a failure.
    /// </param>
    ValueTask<bool> DiscardAsync(string run, string state);

    ValueTask DeleteAsync();

    ValueTask<WorkflowStatus<JsonElement?>> CancelAsync();

    ValueTask<WorkflowStatus<JsonElement?>> ResumeAsync();

    ValueTask<WorkflowStatus<JsonElement?>> TerminateAsync(string? reason);

    [ReadOnly]
    ValueTask<WorkflowStatus<JsonElement?>> StatusAsync();

    [ReadOnly]
    ValueTask<IReadOnlyList<WorkflowEvent>> HistoryAsync(long after, int limit);
}
