using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>Gives a workflow's contract methods that start an instance again, retry it, terminate it and delete it.</summary>
/// <remarks>HTTP callers can use these methods only if the contract has <see cref="AllowHttpControlAttribute"/>.</remarks>
/// <typeparam name="TInput">The input of the workflow.</typeparam>
[InternalUnless(typeof(AllowHttpControlAttribute))]
public interface IWorkflowControl<TInput>
{
    /// <summary>Starts the instance with options, and returns when the start is stored.</summary>
    /// <remarks>
    /// <para>
    /// Each run has its own children from <c>NewChild</c>. Mesh ignores a late result of an earlier run's step, call or child. If a new
    /// run uses the explicit key of an earlier run's child, it is blocked with <c>duplicate-child</c>. After a deletion, that holds
    /// only if the contract extends <c>IWorkflowControl&lt;TInput&gt;</c>; any other parent gets the earlier child's result, and logs
    /// event 2552. Calls name only the key, so a signal, a request or <c>GetResultAsync</c> reaches the run that exists when it
    /// arrives.
    /// </para>
    /// <para>
    /// A parent asks for its child's outcome in a second message, after the start. If the child ends and is started again before that
    /// message arrives, <c>RunAsync</c> throws a <c>MeshException</c> with the code <c>child-replaced</c>. The parent never gets the
    /// later run's result.
    /// </para>
    /// </remarks>
    /// <param name="input">The input, which cannot be null.</param>
    /// <param name="options">Whether an instance that has ended starts again, and the timeout.</param>
    /// <exception cref="MeshException">
    /// The instance exists with another input, and is not replaced (<c>already-started</c>). Or the options ask for a restart, and the
    /// instance is still being cancelled (<c>not-ended</c>).
    /// </exception>
    [MeshMethod("startWith")]
    ValueTask StartAsync(TInput input, WorkflowStartOptions options);

    /// <summary>Continues an instance that has failed or timed out. Its failed or interrupted operations run again.</summary>
    /// <remarks>
    /// <para>
    /// <c>RetryAsync</c> runs the failed operation again. Parallel operations that have failed with it, or that the method has canceled
    /// after it, run again too. That includes all failed steps of a fan-out behind a semaphore, and all failures that no code had seen
    /// before the method threw, as in a sliding window. The view returns to its value before the failure, unless a loop in a parallel
    /// branch has finished a round since the view was set.
    /// </para>
    /// <para>
    /// A retried step has all its attempts again, and keeps its <c>step.Id</c> and its checkpoint. Open waits and the instance's
    /// timeout start again. Retry a failed child before you retry its parent, because the parent only asks for the child's outcome
    /// again. Delete a child that the parent has canceled, so that the retry starts that child again.
    /// </para>
    /// <para>
    /// <c>RetryAsync</c> also continues an instance that has timed out. Its interrupted steps run again, and its open waits keep their
    /// due times.
    /// </para>
    /// </remarks>
    /// <exception cref="MeshException">
    /// The instance has neither failed nor timed out, no operation has failed it, or it has compensated (<c>not-retryable</c>).
    /// </exception>
    ValueTask RetryAsync();

    /// <summary>
    /// Ends the instance without running its code, so nothing is compensated. Has no effect on an instance that has ended.
    /// </summary>
    /// <param name="reason">The reason, which callers can see in the status.</param>
    /// <remarks>
    /// <para>
    /// Starts that were sent as messages before this call, and are still waiting, run no step. That includes starts with a delay,
    /// even if the instance has ended, unless this call was itself sent with a delay.
    /// </para>
    /// <para>
    /// A workflow that waits for a discarded start gets <c>workflow-cancelled</c> or <c>workflow-terminated</c>. <c>DeleteAsync</c> and
    /// <c>keep-for</c> keep the record until its starts have arrived or were deleted. Until then, queries show the deleted key as
    /// <c>NotStarted</c>.
    /// </para>
    /// </remarks>
    /// <exception cref="MeshException">The instance does not exist, and no start is waiting (<c>not-started</c>).</exception>
    ValueTask TerminateAsync(string? reason = null);

    /// <summary>Deletes an instance that has ended, with its history. Has no effect on an instance that does not exist.</summary>
    /// <exception cref="MeshException">The instance is running or blocked (<c>not-ended</c>).</exception>
    ValueTask DeleteAsync();
}

/// <summary>
/// Lets HTTP callers and <c>Mesh.Client</c> use the methods of <see cref="IWorkflowControl{TInput}"/>, and the methods that restart an
/// instance through <see cref="StartsInstanceAttribute.Restart"/>. On such a method, the attribute allows only that method.
/// </summary>
[AttributeUsage(AttributeTargets.Interface | AttributeTargets.Method, Inherited = false)]
public sealed class AllowHttpControlAttribute : Attribute;
