namespace Mesh.Workflows;

/// <summary>Decides what the end of a workflow's method means for its instance.</summary>
internal static class MethodEnd
{
    /// <summary>Returns the fault if the method has ended with a bug; otherwise null.</summary>
    public static WorkflowFaultException? FindFault(Execution execution) => FindException(execution.Result) switch
    {
        null or MeshException => null,
        WorkflowFaultException fault => fault,
        OperationCanceledException when execution.IsCancellationRequested => null,
        var bug => new("workflow-threw", $"The workflow threw {bug.GetType().Name}. Deploy corrected code, or throw MeshException to fail the instance.", bug),
    };

    /// <summary>Returns the instance after its method has ended.</summary>
    public static Instance Apply(Instance instance, Execution execution, DateTimeOffset now) => FindException(execution.Result) switch
    {
        null => instance.End(WorkflowPhase.Completed, now, execution.Result.Result, error: null),
        MeshException refusal => instance.End(WorkflowPhase.Failed, now, result: null, CreateError(refusal, execution)),
        OperationCanceledException => instance.End(WorkflowPhase.Cancelled, now, result: null, new(StoredError.CancelledCode, "The workflow was cancelled.")),
        _ => instance.End(
            WorkflowPhase.Failed, now, result: null, FindFault(execution)!.ToError().Restrict(execution.Definition.Settings.StoresExceptions)),
    };

    /// <summary>Keeps the cause of a child's refusal, which names the child, and the exception of a step.</summary>
    private static StoredError CreateError(MeshException refusal, Execution execution)
    {
        var error = StoredError.FromRefusal(refusal, execution.Definition.Values.Json);
        var same = execution.Failures.Select(failure => failure.Entry).Where(entry => entry.Error?.IsSameAs(error) == true).ToList();
        var child = same.FindLast(entry => entry.Kind == WorkflowOperationKind.Child);
        return error with { Cause = error.Cause ?? child?.Error!.Cause, Failure = same.LastOrDefault()?.Error!.Failure };
    }

    private static Exception? FindException(Task result) => result.IsCanceled ? new OperationCanceledException() : result.Exception?.InnerException;
}
