namespace Mesh.Workflows;

/// <summary>What <see cref="ReceiveHolds"/> knows about an open operation.</summary>
internal abstract class InspectedOperation(CancellationToken token)
{
    public CancellationToken Token => token;

    /// <inheritdoc cref="WorkflowOperation.Target"/>
    public string? Target { get; init; }

    /// <summary>The number of times that the method had begun or continued when it asked.</summary>
    public long Run { get; set; }

    /// <summary>The task that the method holds.</summary>
    public Task Task { get; set; } = Task.CompletedTask;

    /// <summary>Whether code has awaited a receive. If no code awaits it any longer, the receive has lost a race.</summary>
    public bool WasAwaited => FirstWaiters is not null;

    /// <summary>The tasks that waited for a receive, directly or indirectly, when code first awaited the receive.</summary>
    public Task[]? FirstWaiters { get; private set; }

    /// <summary>The search that has found no code that can use a receive; null if there is no such search.</summary>
    public FruitlessSearch? Search { get; set; }

    /// <summary>Returns the async methods of a workflow that have not ended.</summary>
    public static IEnumerable<SuspendedMethod> FindMethods(Task workflow, IEnumerable<InspectedOperation> operations) =>
        SuspendedMethod.FindAll(workflow, operations.SelectMany(open => open.FirstWaiters ?? [open.Task]).Where(task => !task.IsCompleted));

    public void NoteWaiters() => FirstWaiters = TaskInterest.IsAwaited(Task) ? [.. TaskInternals.GetWithWaiters(Task)] : null;
}
