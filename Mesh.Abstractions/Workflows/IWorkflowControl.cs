using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>Gives a workflow's contract methods that start an instance again, retry it, terminate it and delete it.</summary>
/// <remarks>HTTP callers can use these methods only if the contract has <see cref="AllowHttpControlAttribute"/>.</remarks>
/// <typeparam name="TInput">The input of the workflow.</typeparam>
[InternalUnless(typeof(AllowHttpControlAttribute))]
public interface IWorkflowControl<TInput>
{
    /// <summary>Starts the instance with options, and returns when the start is stored.</summary>
    /// <param name="input">The input, which cannot be null.</param>
    /// <param name="options">Whether an instance that has ended starts again, and the timeout.</param>
    /// <exception cref="MeshException">
    /// The instance exists with another input, and is not replaced (<c>already-started</c>). Or the options ask for a restart, and the
    /// instance is still being cancelled (<c>not-ended</c>).
    /// </exception>
    [MeshMethod("startWith")]
    ValueTask StartAsync(TInput input, WorkflowStartOptions options);

    /// <summary>Continues an instance that has failed or timed out. Its failed or interrupted operations run again.</summary>
    /// <exception cref="MeshException">
    /// The instance has neither failed nor timed out, no operation has failed it, or it has compensated (<c>not-retryable</c>).
    /// </exception>
    ValueTask RetryAsync();

    /// <summary>
    /// Ends the instance without running its code, so nothing is compensated. Has no effect on an instance that has ended.
    /// </summary>
    /// <param name="reason">The reason, which callers can see in the status.</param>
    /// <remarks>Starts that were sent as messages before this call, and are still waiting, run no step.</remarks>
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
