namespace Mesh.Workflows;

/// <summary>Recognizes the loser of a race, which still waits for a signal although the method has moved on to another receive.</summary>
/// <remarks>This check replaces <see cref="ReceiveHolds"/> if Mesh cannot or may not inspect tasks.</remarks>
internal static class ForgottenReceives
{
    /// <summary>Checks a receive that is about to get a signal.</summary>
    /// <exception cref="WorkflowFaultException">
    /// Nothing awaits the receive, and the method awaits a later one for the same signal.
    /// </exception>
    public static void ThrowIfForgotten(Execution execution, string name)
    {
        if (!execution.Open.TryGetValue(name, out var receive) || execution.IsExact(receive) || TaskInternals.HasContinuation(receive.Task))
        {
            return;
        }

        // Receives that were begun together are parallel on purpose, in whichever order the method awaits them.
        var later = execution.Open.Values.FirstOrDefault(other =>
            other.Kind == WorkflowOperationKind.Receive && other.Target == receive.Target && other.Run > receive.Run
                && TaskInternals.HasContinuation(other.Task));
        if (later is not null)
        {
            throw new WorkflowFaultException(
                "invalid-operation",
                $"'{later.Name}' waits for the signal '{later.Target}', but '{name}' would take it, although nothing awaits '{name}'. "
                + "Await that task again, or end it with a cancellation token.");
        }
    }
}
