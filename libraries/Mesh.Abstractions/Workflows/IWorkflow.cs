namespace Mesh.Workflows;

/// <summary>The base of a workflow's contract. Each key of the service is one instance of the workflow.</summary>
/// <remarks>
/// Each method that the contract declares is a signal, or a request if it has a result. It takes one value, whose type no other method of
/// the contract has. The contract can also extend <see cref="IWorkflowView{TView}"/> and <see cref="IWorkflowControl{TInput}"/>.
/// </remarks>
/// <typeparam name="TInput">The input of an instance, of at most 128 KiB as JSON.</typeparam>
/// <typeparam name="TResult">The result of an instance, of at most 128 KiB as JSON.</typeparam>
public interface IWorkflow<TInput, TResult>
{
    /// <summary>Starts the instance, and returns when the start is stored. Starting it again with the same input has no effect.</summary>
    /// <remarks>Inputs that differ only in the order within a set or a dictionary are the same input.</remarks>
    /// <param name="input">The input, which cannot be null.</param>
    /// <exception cref="MeshException">The instance exists with another input (<c>already-started</c>).</exception>
    ValueTask StartAsync(TInput input);

    /// <summary>Cancels the token of the workflow's method, which can then compensate. Has no effect on an instance that has ended.</summary>
    /// <remarks>
    /// Starts that were sent before this call, and are still waiting, run no step. Later starts need <see cref="WorkflowRestart"/>, even if
    /// no run had begun. The call also removes the starts that were sent before it with a delay, even if the instance has ended. A call
    /// that was itself sent with a delay removes no delayed start.
    /// </remarks>
    /// <exception cref="MeshException">The instance does not exist, and no start is waiting (<c>not-started</c>).</exception>
    ValueTask CancelAsync();

    /// <summary>Returns the phase of the instance, and what it is waiting for.</summary>
    [ReadOnly]
    [MeshMethod("status")]
    ValueTask<WorkflowStatus<TResult>> GetStatusAsync();

    /// <summary>
    /// Returns the status when the instance has ended, or after at most two seconds. To wait longer, use
    /// <see cref="WorkflowExtensions.GetResultAsync"/>.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait, but not the instance.</param>
    [ReadOnly]
    ValueTask<WorkflowStatus<TResult>> WaitAsync(CancellationToken cancellationToken = default);

    /// <summary>Returns a page of the instance's history, oldest first. The page after the last one is empty.</summary>
    /// <param name="after">The <see cref="WorkflowEvent.Number"/> of the last event of the previous page.</param>
    /// <param name="limit">The maximum number of events, from 1 to 1,000. A page of large values has fewer.</param>
    [ReadOnly]
    [MeshMethod("history")]
    ValueTask<IReadOnlyList<WorkflowEvent>> GetHistoryAsync(long after = 0, int limit = 100);
}

/// <summary>The base of the contract of a workflow that has no result.</summary>
/// <typeparam name="TInput">The input of an instance, of at most 128 KiB as JSON.</typeparam>
public interface IWorkflow<TInput> : IWorkflow<TInput, NoResult>;

/// <summary>The result of a workflow that returns nothing.</summary>
public sealed record NoResult;
