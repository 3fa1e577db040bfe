namespace Mesh.Workflows;

/// <summary>Runs one <see cref="IWorkflowContext.RaceAsync"/>. Use it once.</summary>
/// <remarks>
/// The method gets one event at a time, and the race ends the losers before the next event. The order of the history therefore decides
/// the winner, and the race needs no entry of its own.
/// </remarks>
internal sealed class WorkflowRace(Execution execution)
{
    public bool IsDecided { get; private set; }

    public bool IsOpen(Operation operation) => execution.Open.ContainsKey(operation.Name);

    public async Task<RaceWinner> RunAsync(IReadOnlyList<Func<CancellationToken, Task>> code, CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Contender[] contenders = [.. code.Select(_ => new Contender(this, Contender.Current))];
        Task[] tasks = [.. contenders.Select((contender, index) => contender.Begin(code[index], end.Token))];
        var first = await Task.WhenAny(tasks).ConfigureAwait(true);
        var winner = Array.IndexOf(tasks, first);
        int[] losers = [.. Enumerable.Range(0, tasks.Length).Where(index => index != winner)];

        IsDecided = true;
        execution.Signals.Report(losers.SelectMany(loser => contenders[loser].Received));
        var working = Array.ConvertAll(contenders, contender => contender.Open.FirstOrDefault(operation => operation.IsWork)?.Name);
        await EndAsync(contenders, end).ConfigureAwait(true);

        var completed = Array.FindAll(losers, loser => tasks[loser].IsCompletedSuccessfully);
        if (!execution.IsReplaying)
        {
            execution.CompletedLosers.AddRange(completed.Select(loser => working[loser]).OfType<string>());
        }

        var outcome = first.IsFaulted ? first : Array.Find(tasks, task => task.IsFaulted) ?? first;
        if (outcome != first || first.IsCanceled)
        {
            execution.Signals.Report(contenders[winner].Received); // the method does not get the winner's result
        }

        await outcome.ConfigureAwait(true);
        return new(winner, first) { AlsoCompleted = [.. completed.Select(loser => new RaceWinner(loser, tasks[loser]))] };
    }

    /// <summary>Ends all waits, also those that were not given the token, and then waits for the remaining work.</summary>
    private async Task EndAsync(Contender[] contenders, CancellationTokenSource end)
    {
        Cancel(contenders, end);

        // A loser may begin a compensation when its operation ends, so its code must have run before the race looks for open work.
        await execution.Scheduler.WhenIdle().ConfigureAwait(true);
        while (contenders.SelectMany(contender => contender.Open).FirstOrDefault() is { } work)
        {
            await new TaskEnd(work.Task);
            await execution.Scheduler.WhenIdle().ConfigureAwait(true);
        }
    }

    private static void Cancel(Contender[] contenders, CancellationTokenSource end)
    {
        end.Cancel();
        foreach (var wait in contenders.SelectMany(contender => contender.Open).Where(operation => operation.IsWait).ToArray())
        {
            wait.Withdraw();
        }
    }
}
