namespace Mesh.Workflows;

/// <summary>The code of a workflow. Register it with <c>AddWorkflow</c>.</summary>
/// <remarks>
/// Mesh runs the method again whenever it loads an instance, and supplies the recorded outcome of each operation (a replay). The method
/// must therefore be deterministic, and do all other work in steps. The constructor can take services from the container, for use in
/// steps, as well as the <see cref="MeshKey"/> and a logger, which is silent during a replay. Each attempt of a step gets those services
/// from a scope of its own.
/// </remarks>
/// <typeparam name="TInput">The input of an instance.</typeparam>
/// <typeparam name="TResult">The result of an instance.</typeparam>
public interface IWorkflowDefinition<in TInput, TResult>
{
    /// <summary>
    /// Runs an instance. Throw a <see cref="MeshException"/> to fail the instance. Any other exception is a bug, which blocks the instance
    /// until corrected code is deployed.
    /// </summary>
    /// <param name="context">Provides the workflow's operations.</param>
    /// <param name="input">The input of the instance.</param>
    /// <param name="cancellationToken">Cancelled when a caller cancels the instance, but not when a node stops.</param>
    Task<TResult> RunAsync(IWorkflowContext context, TInput input, CancellationToken cancellationToken);
}

/// <summary>The code of a workflow that has no result.</summary>
/// <inheritdoc cref="IWorkflowDefinition{TInput, TResult}" path="/remarks"/>
/// <typeparam name="TInput">The input of an instance.</typeparam>
public interface IWorkflowDefinition<in TInput> : IWorkflowDefinition<TInput, NoResult>
{
    /// <inheritdoc cref="IWorkflowDefinition{TInput, TResult}.RunAsync"/>
    new Task RunAsync(IWorkflowContext context, TInput input, CancellationToken cancellationToken);

    async Task<NoResult> IWorkflowDefinition<TInput, NoResult>.RunAsync(
        IWorkflowContext context, TInput input, CancellationToken cancellationToken)
    {
        await RunAsync(context, input, cancellationToken).ConfigureAwait(true);
        return new();
    }
}
