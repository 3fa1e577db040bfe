namespace Mesh.Workflows;

/// <summary>A request that the method has received.</summary>
/// <param name="execution">The execution.</param>
/// <param name="name">The name of the receive.</param>
/// <param name="id">Null if the value arrived as a signal, before the contract's method had a result.</param>
internal abstract class ReceivedRequest(Execution execution, string name, string? id)
{
    public bool IsAnswered { get; private set; }

    public void Refuse(MeshException refusal)
    {
        ArgumentNullException.ThrowIfNull(refusal);
        Answer(values => new(execution.Now, Error: StoredError.FromRefusal(refusal, values.Json)));
    }

    /// <summary>A later round could answer only until the next replay, which does not receive the request again.</summary>
    public void OnRoundEnded()
    {
        if (!IsAnswered)
        {
            Refuse(MeshException.Refused("not-answered", $"The workflow has received the request as '{name}', and has not answered it."));
        }
    }

    protected void Reply<TResult>(TResult result) =>
        Answer(values => new(execution.Now, values.WriteChecked(result, "The answer to", name)));

    private void Answer(Func<WorkflowValues, OperationOutcome> createOutcome)
    {
        execution.Scheduler.ThrowIfNotOnTurnThread($"The request '{name}' was answered");
        if (IsAnswered)
        {
            execution.Scheduler.Fail(new("invalid-operation", $"The request '{name}' is answered twice. Check IsAnswered first."));
            return;
        }

        IsAnswered = true;
        try
        {
            var outcome = createOutcome(execution.Definition.Values);
            if (id is not null)
            {
                execution.Output.Answer(new(id, outcome), execution.IsReplaying);
            }
        }
        catch (WorkflowFaultException fault)
        {
            execution.Scheduler.Fail(fault);
        }
    }
}

/// <inheritdoc/>
internal sealed class ReceivedRequest<TRequest, TResult>(Execution execution, string name, string? id, TRequest value)
    : ReceivedRequest(execution, name, id), IWorkflowRequest<TRequest, TResult>
{
    public TRequest Value => value;

    void IWorkflowRequest<TRequest, TResult>.Reply(TResult result) => Reply(result);
}
