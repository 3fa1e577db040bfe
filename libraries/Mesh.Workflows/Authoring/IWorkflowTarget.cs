using System.Runtime.CompilerServices;

namespace Mesh.Workflows;

/// <summary>A key that a workflow calls, or sends messages to.</summary>
/// <typeparam name="T">The contract of the service.</typeparam>
public interface IWorkflowTarget<out T>
    where T : class
{
    /// <summary>Calls a method, which takes effect exactly once, and waits for the result for as long as that takes.</summary>
    /// <remarks>If the method throws anything but a refusal, the call is retried as a message is. A call cannot be cancelled.</remarks>
    /// <typeparam name="TResult">The result, of at most 128 KiB as JSON.</typeparam>
    /// <param name="name">The name of the operation.</param>
    /// <param name="method">A lambda that calls one method that is not read-only. To read from a service, use a step.</param>
    /// <exception cref="MeshException">The service has refused the call.</exception>
    [OverloadResolutionPriority(1)] // an async lambda also fits the overloads with Task
    Task<TResult> CallAsync<TResult>(string name, Func<T, ValueTask<TResult>> method);

    /// <inheritdoc cref="CallAsync{TResult}(string, Func{T, ValueTask{TResult}})" path="/*[not(self::typeparam)]"/>
    [OverloadResolutionPriority(1)]
    Task CallAsync(string name, Func<T, ValueTask> method);

    /// <inheritdoc cref="CallAsync{TResult}(string, Func{T, ValueTask{TResult}})"/>
    Task<TResult> CallAsync<TResult>(string name, Func<T, Task<TResult>> method) =>
        CallAsync(name, service => new ValueTask<TResult>(method(service)));

    /// <inheritdoc cref="CallAsync(string, Func{T, ValueTask})"/>
    Task CallAsync(string name, Func<T, Task> method) => CallAsync(name, service => new ValueTask(method(service)));

    /// <summary>Sends a message, which takes effect exactly once. The workflow does not wait for it.</summary>
    /// <param name="name">The name of the operation.</param>
    /// <param name="method">A lambda that calls one method that is not read-only.</param>
    [OverloadResolutionPriority(1)]
    void Send(string name, Func<T, ValueTask> method);

    /// <inheritdoc cref="Send(string, Func{T, ValueTask})"/>
    void Send(string name, Func<T, Task> method) => Send(name, service => new ValueTask(method(service)));

    /// <inheritdoc cref="Send(string, Func{T, ValueTask})"/>
    [OverloadResolutionPriority(1)]
    void Send<TResult>(string name, Func<T, ValueTask<TResult>> method) => Send(name, service => new ValueTask(method(service).AsTask()));
}

/// <summary>Starts child workflows, and waits for other instances.</summary>
public static class WorkflowTargetExtensions
{
    /// <summary>Starts an instance of a workflow, and waits for its result.</summary>
    /// <typeparam name="TInput">The input of the child.</typeparam>
    /// <typeparam name="TResult">The result of the child.</typeparam>
    /// <param name="child">
    /// The instance, from <see cref="IWorkflowContext.NewChild{T}"/> or <see cref="IWorkflowContext.To{T}(string)"/>.
    /// </param>
    /// <param name="name">The name of the operation.</param>
    /// <param name="input">The input. If the instance already exists with the same input, the workflow waits for that instance.</param>
    /// <param name="cancellationToken">Cancels the child. The task still waits until the child has ended.</param>
    /// <exception cref="MeshException">The child could not be started, or has ended without a result.</exception>
    public static Task<TResult> RunAsync<TInput, TResult>(
        this IWorkflowTarget<IWorkflow<TInput, TResult>> child, string name, TInput input, CancellationToken cancellationToken = default) =>
        child is IInstanceTarget target
            ? target.RunAsync<TInput, TResult>(name, input, cancellationToken)
            : throw new ArgumentException("The child must come from IWorkflowContext.NewChild or To.", nameof(child));

    /// <summary>Waits until an instance of a workflow has ended in any way. It neither starts nor cancels that instance.</summary>
    /// <remarks>
    /// If the instance has already ended, the result arrives after one exchange of messages. If the instance does not exist, the workflow
    /// waits until it is started and ends. A deleted instance does not exist. Send filters check the wait as a message, and a refusal
    /// blocks the workflow. Incoming filters and <c>[Authorize]</c> do not apply.
    /// </remarks>
    /// <typeparam name="TInput">The input of the other workflow.</typeparam>
    /// <typeparam name="TResult">The result of the other workflow.</typeparam>
    /// <param name="instance">The instance, from <see cref="IWorkflowContext.To{T}(string)"/>.</param>
    /// <param name="name">The name of the operation.</param>
    /// <param name="timeout">The maximum time to wait. It must be positive, and at most 3,650 days.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>
    /// The phase in which the instance has ended; null after the timeout. An instance that has exceeded its own timeout is
    /// <see cref="WorkflowPhase.Terminated"/>.
    /// </returns>
    /// <exception cref="MeshException">Too many workflows already wait for the instance. The code is <c>too-many-waiters</c>.</exception>
    public static Task<WorkflowPhase?> WaitForEndAsync<TInput, TResult>(
        this IWorkflowTarget<IWorkflow<TInput, TResult>> instance, string name, TimeSpan timeout,
        CancellationToken cancellationToken = default) =>
        instance is IInstanceTarget target
            ? target.WaitForEndAsync(name, timeout, cancellationToken)
            : throw new ArgumentException("The instance must come from IWorkflowContext.To.", nameof(instance));
}

/// <summary>A target that is an instance of a workflow.</summary>
internal interface IInstanceTarget
{
    Task<TResult> RunAsync<TInput, TResult>(string name, TInput input, CancellationToken cancellationToken);

    Task<WorkflowPhase?> WaitForEndAsync(string name, TimeSpan timeout, CancellationToken cancellationToken);
}
