namespace Mesh.Workflows;

/// <summary>Runs one loop, and replaces the entries of each finished round with one entry that has the loop's state.</summary>
/// <param name="execution">The execution.</param>
/// <param name="name">The name of the loop.</param>
/// <param name="createContext">Creates the context of a round from its prefix.</param>
internal sealed class WorkflowLoop<TState>(Execution execution, string name, Func<string, WorkflowContext> createContext)
{
    private readonly long _viewVersionAtStart = execution.Output.ViewVersion;
    private readonly SignalCause? _causeAtStart = execution.Signals.Cause;

    private WorkflowValues Values => execution.Definition.Values;

    public async Task<TState> RunAsync(TState state, Func<TState, bool> condition, Func<IWorkflowContext, TState, Task<TState>> body)
    {
        var rounds = 0L;
        if (execution.Recorded.Find(name) is { } recorded)
        {
            rounds = recorded.Rounds;
            state = await execution.Ask(new(name, WorkflowOperationKind.Loop, CancellationToken.None), Read).ConfigureAwait(true);
            if (recorded.View is not null && execution.Definition.Safeguards.IsOn(Safeguard.ViewsSurviveLoops))
            {
                execution.Output.SetView(recorded.View);
            }
        }

        while (condition(state))
        {
            var prefix = OperationNames.GetRoundPrefix(name, rounds);
            var context = createContext(prefix);
            var next = await body(context, state).ConfigureAwait(true);
            while (FindOpenWork(prefix) is { } work)
            {
                await new TaskEnd(work.Task);
            }

            try
            {
                state = EndRound(context, prefix, ++rounds, next);
            }
            catch (WorkflowFaultException fault)
            {
                execution.Scheduler.Fail(fault);
            }

            if (execution.Scheduler.HasFault)
            {
                return await WorkflowContext.Never<TState>().ConfigureAwait(true);
            }
        }

        return state;
    }

    private Operation? FindOpenWork(string prefix)
    {
        execution.DropWaits(prefix);
        return execution.Open.Values.FirstOrDefault(operation => operation.Name.StartsWith(prefix, StringComparison.Ordinal));
    }

    /// <summary>Returns the state as a replay will see it.</summary>
    private TState EndRound(WorkflowContext context, string prefix, long rounds, TState state)
    {
        if (++execution.RoundsWithoutWait > WorkflowLimits.MaxRoundsWithoutWait)
        {
            throw new WorkflowFaultException(
                "limit-exceeded", $"The loop '{name}' has run {WorkflowLimits.MaxRoundsWithoutWait} rounds without waiting. Await an operation in each round.");
        }

        // Changed code can end a round early. Discarding the round's entries would hide that.
        if (execution.Recorded.Required.FirstOrDefault(required => required.StartsWith(prefix, StringComparison.Ordinal)) is { } unused)
        {
            throw Replayer.CreateMismatch([], [unused], isSameBuild: false);
        }

        var value = Values.WriteLoopState(state, name);
        execution.CloseFailures(prefix);
        execution.Signals.Close(prefix);
        execution.Signals.Cause = _causeAtStart; // a replay does not know the signals of finished rounds
        var ids = context.End().Concat(execution.Recorded.TakeRound(prefix));
        foreach (var id in execution.Definition.Safeguards.IsOn(Safeguard.LoopsDiscardRounds) ? ids : [])
        {
            execution.History.Discard(id);
        }

        var view = execution.Output.ViewVersion == _viewVersionAtStart ? null : execution.Output.View;
        execution.History.Append(new(name, WorkflowOperationKind.Loop, execution.Now) { Value = value, Rounds = rounds, View = view });
        return Read(value);
    }

    private TState Read(RawJson? value) => Values.ReadChecked<TState>(value, "The state of", name);
}
