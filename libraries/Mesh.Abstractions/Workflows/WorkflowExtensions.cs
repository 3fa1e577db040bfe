using System.Linq.Expressions;
using System.Text.Json;
using Mesh.TypedServices;
using Mesh.Workflows;

namespace Mesh;

/// <summary>Methods for the callers of workflows.</summary>
public static class WorkflowExtensions
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// Waits until an instance has ended, and returns its result. The wait continues while the instance is blocked, and while nodes or
    /// the store are unavailable.
    /// </summary>
    /// <typeparam name="TInput">The input of the workflow.</typeparam>
    /// <typeparam name="TResult">The result of the workflow.</typeparam>
    /// <param name="workflow">The instance.</param>
    /// <param name="cancellationToken">Cancels the wait, but not the instance.</param>
    /// <exception cref="MeshException">
    /// The exception with which the workflow has failed. Otherwise, the code is <c>not-started</c>, <c>workflow-cancelled</c>,
    /// <c>workflow-terminated</c> or <c>workflow-timed-out</c>, or the call was refused.
    /// </exception>
    public static async Task<TResult> GetResultAsync<TInput, TResult>(
        this IWorkflow<TInput, TResult> workflow, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(workflow);
        var hasAnswered = false;
        while (true)
        {
            WorkflowStatus<TResult> status;
            try
            {
                status = await workflow.WaitAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (MeshException exception) when (IsTransient(exception, hasAnswered))
            {
                await Task.Delay(RetryPause, cancellationToken).ConfigureAwait(false);
                continue;
            }

            hasAnswered = true;
            if (status.Phase == WorkflowPhase.Completed)
            {
                return status.Result!;
            }

            if (status.Phase.IsActive())
            {
                continue;
            }

            var error = status.Error ?? new(
                "not-started", $"The workflow instance {workflow} does not exist. Start it, or wait until its sent start has arrived.");
            var details = error.Details is { } json ? JsonSerializer.SerializeToUtf8Bytes(json) : null;
            throw MeshException.FromRecord(error.Code, error.Message, details, (workflow as ContractProxy)?.Sender.Json ?? ContractJson.Options);
        }
    }

    /// <summary>Adds conditions on the phase or the start time to a query for the view of a workflow.</summary>
    /// <typeparam name="TView">The type argument of the contract's <see cref="IWorkflowView{TView}"/>.</typeparam>
    /// <param name="query">The query.</param>
    /// <param name="predicate">Conditions such as those of <see cref="MeshQuery{TState}.Where"/>.</param>
    /// <exception cref="ArgumentException">The query is not for a view, or no index could answer the predicate.</exception>
    public static MeshQuery<TView> WhereInstance<TView>(this MeshQuery<TView> query, Expression<Func<WorkflowInfo, bool>> predicate)
        where TView : class
    {
        ArgumentNullException.ThrowIfNull(query);
        ArgumentNullException.ThrowIfNull(predicate);
        return query.WhereAroundView(predicate)
            ?? throw new ArgumentException("WhereInstance needs a query for the view of a workflow. Use Where instead.", nameof(query));
    }

    /// <summary>Whether an instance has started and has not ended.</summary>
    internal static bool IsActive(this WorkflowPhase phase) => phase is WorkflowPhase.Running or WorkflowPhase.Blocked;

    /// <summary>A service that has answered before can be unknown for a moment, while all its nodes restart.</summary>
    private static bool IsTransient(MeshException exception, bool hasAnswered) => exception.Reason switch
    {
        Reason.Overloaded or Reason.Draining or Reason.Expired or Reason.NoCandidate or Reason.NoLease or Reason.DeadlineExceeded
            or Reason.ConnectionLost or Reason.Moved or Reason.StoreUnavailable or Reason.Poisonous => true,
        Reason.UnknownService => hasAnswered,
        _ => false,
    };
}
