namespace Mesh.Workflows;

/// <summary>Runs one <see cref="IWorkflowContext.RaceAsync"/>. Use it once.</summary>
/// <remarks>
/// The method gets one event at a time, and the race ends the losers before the next event. The order of the history therefore decides
/// the winner, and the race needs no entry of its own.
/// </remarks>
internal sealed class WorkflowRace(Execution execution)
{
    public bool IsDecided { get; private set; }

    private IEnumerable<Operation> Open => execution.Open.Values.Where(operation => operation.Contender?.BelongsTo(this) == true);

    public async Task<RaceWinner> RunAsync(IReadOnlyList<Func<CancellationToken, Task>> code, CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Contender[] contenders = [.. code.Select(_ => new Contender(this, Contender.Current))];
        Task[] tasks = [.. contenders.Select((contender, index) => contender.Begin(code[index], end.Token))];
        var first = await Task.WhenAny(tasks).ConfigureAwait(true);
        var winner = Array.IndexOf(tasks, first);

        IsDecided = true;
        execution.Signals.Report(contenders.Where((_, index) => index != winner).SelectMany(loser => loser.Handling));
        EndLosers(end);

        // A loser may begin a compensation when its operation ends, so its code must have run before the race looks for open work.
        await execution.Scheduler.WhenIdle().ConfigureAwait(true);
        while (Open.FirstOrDefault() is { } work)
        {
            await new TaskEnd(work.Task);
            await execution.Scheduler.WhenIdle().ConfigureAwait(true);
        }

        await first.ConfigureAwait(true);
        return new(winner, first);
    }

    /// <summary>Also ends the waits that were not given the token.</summary>
    private void EndLosers(CancellationTokenSource end)
    {
        end.Cancel();
        foreach (var wait in Open.Where(operation => operation.IsWait).ToArray())
        {
            wait.Withdraw();
        }
    }
}
