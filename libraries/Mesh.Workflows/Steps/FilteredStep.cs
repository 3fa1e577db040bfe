namespace Mesh.Workflows;

/// <summary>Runs one attempt through the application's filters. Use it once.</summary>
/// <param name="filters">The filters, outermost first.</param>
/// <param name="call">The attempt.</param>
/// <param name="body">Runs the step.</param>
/// <param name="control">Tells whether the attempt has timed out, or was told to stop.</param>
internal sealed class FilteredStep(IReadOnlyList<IStepFilter> filters, StepCall call, Func<Task<RawJson?>> body, IAttemptControl control)
{
    private Task<RawJson?>? _run;

    public async Task<RawJson?> RunAsync()
    {
        try
        {
            await InvokeAsync(0).ConfigureAwait(false);
        }
        catch (Exception)
        {
            if (_run is { IsCompleted: false })
            {
                // The filter has stopped waiting. The step must not continue without its scope and its slot, beside its next attempt.
                control.CancelToken();
                await ((Task)_run).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            // A filter that maps every exception to a refusal must not turn a deployment or a bug into the failure of the step.
            if (!IsEndedByMesh())
            {
                throw;
            }
        }

        return _run is null
            ? throw new WorkflowFaultException("invalid-operation", $"A step filter has skipped '{call.Name}'. Await next, or throw.")
            : await _run.ConfigureAwait(false); // throws the exception that a filter has hidden
    }

    private bool IsEndedByMesh() => _run is { IsCompleted: true, IsCompletedSuccessfully: false }
        && (_run.Exception?.InnerException is WorkflowFaultException || control.IsStopped);

    private Task InvokeAsync(int index) =>
        index < filters.Count ? filters[index].InvokeAsync(call, () => InvokeAsync(index + 1)) : RunBody();

    private Task<RawJson?> RunBody() => _run is null
        ? _run = body()
        : throw new WorkflowFaultException(
            "invalid-operation", $"A step filter has run '{call.Name}' twice. Retry with StepOptions instead.");
}
