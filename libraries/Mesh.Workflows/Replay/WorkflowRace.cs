namespace Mesh.Workflows;

/// <summary>Runs one <see cref="IWorkflowContext.RaceAsync"/>. Use it once.</summary>
/// <remarks>
/// The method gets one event at a time, and the race ends the losers before the next event. The order of the history therefore decides
/// the winner, and the race needs no entry of its own.
/// </remarks>
/// <param name="execution">The execution.</param>
/// <param name="context">The context that has begun the race.</param>
/// <param name="keepsResults">Whether the contenders are <see cref="RaceContenders"/>, so that the compiler has dropped no result.</param>
internal sealed class WorkflowRace(Execution execution, WorkflowContext context, bool keepsResults)
{
    /// <summary>Marks that a race has waited for a nested race. Release 1.7 does not wait, so a history without the mark replays as it ran.</summary>
    private const string NestedRacesMark = "$race-nested";

    private readonly Contender? _outer = Contender.Current;
    private Contender[] _contenders = [];
    private CancellationToken _end;
    private int _idleNestedRaces;
    private Task _task = Task.CompletedTask;

    /// <summary>Whether the race has a winner, or is canceled.</summary>
    public bool HasEnded => _end.IsCancellationRequested;

    /// <summary>Whether the method is known to wait for this race. A race can itself lose <c>Task.WhenAny</c>.</summary>
    public bool IsAwaited => _outer?.Race.IsAwaited != false
        && (Open.Count() == (_outer?.Open.Count() ?? execution.Open.Count)
            || (execution.Definition.Settings.InspectsTasks && TaskInterest.IsJoinedBy(_outer?.Task ?? execution.Result, _task)));

    private IEnumerable<Operation> Open => _contenders.SelectMany(contender => contender.Open);

    public bool IsOpen(Operation operation) => execution.Open.ContainsKey(operation.Name);

    public Task<RaceWinner> Begin(IReadOnlyList<Func<CancellationToken, Task>> code, CancellationToken cancellationToken)
    {
        var task = RunAsync(code, cancellationToken);
        _task = task;
        return task;
    }

    private async Task<RaceWinner> RunAsync(IReadOnlyList<Func<CancellationToken, Task>> code, CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _end = end.Token;
        _end.Register(WithdrawWaits); // the first callback runs last, when all linked tokens are canceled
        var contenders = _contenders = [.. code.Select(_ => new Contender(this, _outer))];
        Task[] tasks = [.. contenders.Select((contender, index) => contender.Begin(code[index], _end))];
        var first = await Task.WhenAny(tasks).ConfigureAwait(true);
        var winner = Array.IndexOf(tasks, first);
        int[] losers = [.. Enumerable.Range(0, tasks.Length).Where(index => index != winner)];

        execution.Signals.Report(losers.SelectMany(loser => contenders[loser].Received));
        var working = Array.ConvertAll(contenders, contender => contender.Open.FirstOrDefault(operation => operation.IsWork)?.Name);
        await EndAsync(end).ConfigureAwait(true);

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

        if (outcome != first && first.IsCompletedSuccessfully && RaceWinner.HasResult(first))
        {
            ReportMissedResult(winner);
        }

        var alsoCompleted = Array.ConvertAll(completed, loser => CreateResult(loser, []));
        try
        {
            await outcome.ConfigureAwait(true);
        }
        catch (OperationCanceledException cancellation) when (alsoCompleted.Length > 0 && IsPlain(cancellation))
        {
            throw new RaceCanceledException(alsoCompleted, cancellation);
        }

        return CreateResult(winner, alsoCompleted);

        RaceWinner CreateResult(int index, RaceWinner[] others) => new(index, tasks[index])
        {
            AlsoCompleted = others,
            Contenders = tasks,
            LastOperation = contenders[index].LastTask,
            OnResultMissing = keepsResults ? null : () => ReportMissedResult(index),
        };
    }

    /// <summary>The method may catch an exception of the application's own type, so such an exception is not replaced.</summary>
    private static bool IsPlain(OperationCanceledException cancellation) => cancellation is RaceCanceledException
        || cancellation.GetType() == typeof(TaskCanceledException) || cancellation.GetType() == typeof(OperationCanceledException);

    private void ReportMissedResult(int index)
    {
        if (execution is { Scheduler.IsOnTurnThread: true, IsReplaying: false } && _contenders[index].FirstName is { } name)
        {
            execution.MissedResults.Add(name);
        }
    }

    /// <summary>Ends all waits, also those that were not given the token, and then waits for the remaining work.</summary>
    private async Task EndAsync(CancellationTokenSource end)
    {
        Cancel(end);

        // A loser may begin a compensation when its operation ends, so its code must have run before the race looks for open work.
        while (true)
        {
            await WhenIdleAsync().ConfigureAwait(true);
            if (Open.FirstOrDefault() is { } work)
            {
                await new TaskEnd(work.Task);
            }
            else if (_idleNestedRaces == 0 || !context.UseMark(NestedRacesMark))
            {
                return;
            }
        }
    }

    /// <summary>Waits until all other code has run. A race around this race must not end meanwhile, because its contender continues.</summary>
    private async Task WhenIdleAsync()
    {
        _outer?.Race.CountIdleNestedRaces(1);
        await execution.Scheduler.WhenIdle().ConfigureAwait(true);
        _outer?.Race.CountIdleNestedRaces(-1);
    }

    private void CountIdleNestedRaces(int change)
    {
        _idleNestedRaces += change;
        _outer?.Race.CountIdleNestedRaces(change);
    }

    /// <summary><c>CancelAsync</c> would run the callbacks on another thread.</summary>
    private static void Cancel(CancellationTokenSource end) => end.Cancel();

    private void WithdrawWaits()
    {
        if (!execution.Scheduler.IsOnTurnThread)
        {
            execution.Scheduler.Fail(new(
                "not-deterministic",
                "The token of RaceAsync was canceled by a timer or by another thread. Add SleepAsync as a contender."));
            return;
        }

        foreach (var wait in Open.Where(operation => operation.IsWait).ToArray())
        {
            wait.Withdraw();
        }
    }
}
