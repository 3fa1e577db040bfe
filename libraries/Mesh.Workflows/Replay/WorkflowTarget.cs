using Mesh.Keys;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>Turns calls, messages, the start of a child and the wait for an instance into operations.</summary>
/// <param name="context">The context that names the operations.</param>
/// <param name="execution">The execution.</param>
/// <param name="service">The receiving service; null if <typeparamref name="T"/> is not a contract.</param>
/// <param name="getKey">Returns the receiving key for the name of an operation.</param>
internal sealed class WorkflowTarget<T>(WorkflowContext context, Execution execution, string? service, Func<string, string> getKey)
    : IWorkflowTarget<T>, IInstanceTarget
    where T : class
{
    public Task<TResult> CallAsync<TResult>(string name, Func<T, ValueTask<TResult>> method) =>
        Create(name, WorkflowOperationKind.Call, target => new(method(target).AsTask())) is { } call
            ? execution.Ask(call, context.CreateReader<TResult>(call.Name))
            : WorkflowContext.Never<TResult>();

    public Task CallAsync(string name, Func<T, ValueTask> method) =>
        Create(name, WorkflowOperationKind.Call, method, canCatchUp: true) is { } call
            ? execution.Ask(call)
            : WorkflowContext.Never<NoValue>();

    public void Send(string name, Func<T, ValueTask> method)
    {
        if (Create(name, WorkflowOperationKind.Send, method) is { Message: var (to, call) } message)
        {
            execution.Send(message, to, new(call.Method, call.Arguments));
        }
    }

    public Task<TResult> RunAsync<TInput, TResult>(string name, TInput input, CancellationToken cancellationToken)
    {
        return Create(name, WorkflowOperationKind.Child, StartAsync, token: cancellationToken) is { } start
            ? execution.Ask(start, context.CreateReader<TResult>(start.Name))
            : WorkflowContext.Never<TResult>();

        ValueTask StartAsync(T child) => ((IWorkflow<TInput, TResult>)child).StartAsync(input);
    }

    public Task<WorkflowPhase?> WaitForEndAsync(string name, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (context.Claim(name) is not { } fullName || GetKey(fullName, WorkflowOperationKind.Sleep) is not { } key)
        {
            return WorkflowContext.Never<WorkflowPhase?>();
        }

        if (timeout <= TimeSpan.Zero || timeout > WorkflowLimits.MaxTimeout)
        {
            context.Fail(
                "invalid-operation",
                $"The timeout of '{fullName}' is {timeout}; it must be positive, and at most {WorkflowLimits.MaxTimeout.Days} days.");
            return WorkflowContext.Never<WorkflowPhase?>();
        }

        return execution.Ask(
            new(fullName, WorkflowOperationKind.Sleep, cancellationToken) { Target = $"{service}/{key}", Duration = timeout },
            static phase => phase?.ToRecord<WorkflowPhase>());
    }

    /// <summary>Returns null if the operation is invalid, which fails the turn.</summary>
    private Operation? Create(
        string name, WorkflowOperationKind kind, Func<T, ValueTask> method, bool canCatchUp = false, CancellationToken token = default)
    {
        if (context.Claim(name) is not { } fullName || GetKey(fullName, kind) is not { } key)
        {
            return null;
        }

        var definition = execution.Definition;
        try
        {
            var call = RecordedCall.Record(method, definition.MaxPayloadBytes / 2, definition.Values.Json);
            return new(fullName, kind, token)
            {
                Target = $"{service}/{key}",
                Message = (new(service!, key), call),
                CanCatchUp = canCatchUp,
            };
        }
        catch (Exception exception) // the lambda and converters may throw anything
        {
            var message = $"'{fullName}' is not a valid call. Call one method that is not [ReadOnly]; to read from a service, use IMesh "
                + "in a step.";
            context.Fail("invalid-operation", message, exception);
            return null;
        }
    }

    /// <summary>Returns null if the receiver is invalid, which fails the turn.</summary>
    private string? GetKey(string fullName, WorkflowOperationKind kind)
    {
        var (json, key) = (execution.Definition.Values.Json, getKey(fullName));
        if ((ServiceContract.Of(typeof(T), json).Faults.FirstOrDefault() ?? ValidateKey(kind, key)) is { } error)
        {
            context.Fail("invalid-operation", $"'{fullName}' has an invalid receiver: {error}");
            return null;
        }

        return key;
    }

    private string? ValidateKey(WorkflowOperationKind kind, string? key)
    {
        if (key is null)
        {
            return "the key is null.";
        }

        var isSelf = service == execution.Definition.Service && key == execution.Key;
        return kind switch
        {
            WorkflowOperationKind.Child when isSelf => "an instance cannot be its own child. Give the child another key.",
            WorkflowOperationKind.Sleep when isSelf => "an instance cannot wait for its own end. Use the key of another instance.",
            _ => RequestKey.FaultOf(key) ?? new DurableKey(service!, key).Validate(),
        };
    }
}
