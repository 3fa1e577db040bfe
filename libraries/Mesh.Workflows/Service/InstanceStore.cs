using Mesh.Keys;
using Mesh.Primitives;

namespace Mesh.Workflows;

/// <summary>Runs the turn of one request to an instance, and puts its result into the request's commit.</summary>
internal sealed class InstanceStore(
    WorkflowEngine engine,
    string key,
    InstanceCell cell,
    IStateMap<long, RawJson> history,
    AnswerStore answers,
    WorkflowCommit commit,
    ILocal<Execution> cache)
{
    private const string Reminder = "wake";

    /// <summary>
    /// The maximum number of history entries for a cheap replay. With a longer history, the method stays in memory while its instance waits
    /// in a queue.
    /// </summary>
    private const int MaxCheapHistory = 100;

    private readonly TurnWorkers _workers = new(engine.Steps.Workers, key);
    private readonly bool _isDraining = engine.Steps.IsDraining;
    private readonly bool _mustPoll = engine.Host.MustPoll;
    private TimeSpan _beganAt = engine.Clock.Monotonic();
    private bool _areAsksPaced;
    private readonly PauseTable _pauses = engine.Host.Pauses.Table;

    /// <summary>The node's time, which stays the same from the end of <see cref="HoldStartAsync"/>.</summary>
    public DateTimeOffset Now { get; private set; } = WorkflowLimits.Truncate(engine.Clock.GetUtcNow());

    public IStateMap<long, RawJson> History => history;

    public AnswerStore Answers => answers;

    /// <inheritdoc cref="InstanceCell{TState}.Value"/>
    public Instance Instance => cell.Value;

    /// <inheritdoc cref="RequestMessages.IsOneWay"/>
    public bool IsOneWay => commit.Messages.IsOneWay;

    /// <inheritdoc cref="RequestMessages.Answer"/>
    public DeferredAnswer? MessageAnswer => commit.Messages.Answer;

    /// <inheritdoc cref="RequestMessages.Incoming"/>
    public Storage.MessageName? Message => commit.Messages.Incoming;

    /// <inheritdoc cref="RequestMessages.IsDelayed"/>
    public bool IsMessageDelayed => commit.Messages.IsDelayed;

    /// <inheritdoc cref="InstanceEvents.FindSendTime"/>
    public DateTimeOffset? SentAt => InstanceEvents.FindSendTime(Instance, Message?.Id, Now);

    /// <summary>The ID of the answer that the request brings; null for any other request.</summary>
    public string? AnsweredId { get; set; }

    private WorkflowSettings Settings => engine.Definition.Settings;

    private DateTimeOffset? WakeAt => commit.Reminders.Current.All.TryGetValue(Reminder, out var reminder) ? reminder.Due : null;

    public Instance CreateRun(RawJson? input, TimeSpan? timeout = null) => new InstanceEvents(engine.Definition, key, Now)
        .Start(Instance, engine.CreateId() + engine.CreateId(), input, timeout ?? Settings.Timeout);

    /// <summary>
    /// Delays a start while a limit of the workflow's later steps is behind. It must precede each use of <see cref="Now"/>, so that the
    /// wait shortens no lease and no timeout.
    /// </summary>
    public async ValueTask HoldStartAsync()
    {
        if (engine.Pacing is { HoldsAllStarts: true } pacing)
        {
            // The start may wait again for the gate of its first step.
            await pacing.WaitForLimitsAsync(commit.TimeLeft / 2).ConfigureAwait(false);
            (_beganAt, Now) = (engine.Clock.Monotonic(), WorkflowLimits.Truncate(engine.Clock.GetUtcNow()));
        }
    }

    /// <summary>Stores a new run with the first entry of its history, and runs its method.</summary>
    public async ValueTask<Instance> StartAsync(Instance instance, HistoryEntry start)
    {
        HistoryRow[] rows = [BeginHistory(instance, start)];
        var started = Apply(await RunTurnAsync(instance, () => engine.Replayer.Replay(key, instance, rows)).ConfigureAwait(false));
        await PaceAsksAsync(instance, started).ConfigureAwait(false);
        return started;
    }

    /// <summary>Delays the commit of a start or a timer that asks a limit for slots, until its partition has its turn.</summary>
    public async ValueTask PaceAsksAsync(Instance before, Instance after)
    {
        // A turn that begins a step must not wait, because the step's lease is running.
        if (engine.Pacing is not { } pacing || WaitPlace.FindLimitWaiter(after) is null || !after.Open.TrueForAll(static open => open.IsIdle))
        {
            return;
        }

        if (FindNewTickets(before, after) is { Count: > 0 } tickets)
        {
            _areAsksPaced = true;
            commit.OnCommitted(await pacing.EnterAsync(tickets[0], tickets.Count, commit.TimeLeft).ConfigureAwait(false));
        }
    }

    /// <summary>Returns the input of the instance; null if the history is damaged.</summary>
    public async ValueTask<RawJson?> ReadInputAsync()
    {
        await foreach (var (number, json) in history.Entries(limit: 1).ConfigureAwait(false))
        {
            return HistoryRow.Parse(number, json).Entry is { Kind: WorkflowOperationKind.Start } start ? start.Value : null;
        }

        return null;
    }

    /// <summary>Gives the method the events of an instance, and stores what follows.</summary>
    public async ValueTask<Instance> AdvanceAsync(Instance instance)
    {
        var after = await AdvanceRunAsync(instance).ConfigureAwait(false);

        // A waiting signal may have started the next run. Any further run begins with the reminder, which bounds the size of the commit.
        return after.Id == instance.Id ? after : await AdvanceRunAsync(after).ConfigureAwait(false);
    }

    /// <inheritdoc cref="IWorkflowSystem.PrepareAsync"/>
    public async ValueTask PrepareAsync()
    {
        var instance = Instance;
        if (cache.IsCreated || instance.Phase != WorkflowPhase.Running || instance.Build != engine.Definition.Build)
        {
            return; // other code may need to catch up, which only a turn can store
        }

        var rows = await ReadHistoryAsync().ConfigureAwait(false);
        var result = await RunTurnAsync(instance, Replay).ConfigureAwait(false);
        if (result.Execution is { } execution)
        {
            cache.GetOrCreate(() => execution);
        }

        TurnResult Replay(InstanceTurn _) => new(instance) { Execution = engine.Replayer.Replay(key, instance, rows).Execution };
    }

    /// <inheritdoc cref="IWorkflowSystem.RemindAsync"/>
    public void Remind()
    {
        // A reminder that is overdue keeps its count of attempts, and a reminder that was parked stays parked.
        if (Instance.IsActive && WakeAt > Now)
        {
            SetWake(Now);
        }
    }

    /// <summary>Stores an instance that has ended without a turn.</summary>
    public Instance End(Instance instance) => Apply(TurnResult.CreateForEnded(instance));

    /// <summary>Stores a new run that has ended before its method has run.</summary>
    public void EndAtStart(Instance run, RawJson input)
    {
        BeginHistory(run, new("start", WorkflowOperationKind.Start, Now) { Value = input });
        End(run);
    }

    /// <summary>Stores a change that the method does not need to see.</summary>
    public void Update(Instance instance)
    {
        Save(instance);
        SetWake(WakeTime.ChooseAfterRenewal(instance, WakeAt, Settings, Now, _mustPoll));
    }

    /// <summary>Postpones the deletion of an instance that has ended by another <c>keep-for</c>.</summary>
    public void PostponeDeletion() => SetWake(Now + Settings.KeepFor);

    /// <summary>Runs a brief action if the request's changes are stored.</summary>
    public void AfterCommit(Action action) => commit.OnCommitted(action);

    /// <summary>Deletes the instance. If stopped starts or waiters remain, the key keeps only those, which it checks once a day.</summary>
    public void Delete(StoppedStarts? remaining)
    {
        var waiters = EndWaiter.RemoveExpired(Instance.Waiters, Now);
        if (remaining is null && waiters is null)
        {
            cell.DeleteKey();
            return;
        }

        history.Clear();
        answers.Clear();
        cell.Value = new() { Stopped = remaining, Waiters = waiters };
        SetWake(Now.AddDays(1));
    }

    public void Send(Storage.OutgoingMessage message) => commit.Send(message);

    public async ValueTask<List<HistoryRow>> ReadHistoryAsync()
    {
        var rows = new List<HistoryRow>();
        await foreach (var (number, json) in history.Entries(limit: int.MaxValue).ConfigureAwait(false))
        {
            rows.Add(HistoryRow.Parse(number, json));
        }

        engine.Monitor.OnReplay();
        return rows;
    }

    private static List<SlotTicket> FindNewTickets(Instance before, Instance after)
    {
        var earlier = before.Open.Select(open => open.Slot?.Id).ToHashSet();
        return [.. after.Open.Where(open => open.WaitsForLimit && !earlier.Contains(open.Slot!.Id)).Select(open => open.Slot!)];
    }

    private async ValueTask<Instance> AdvanceRunAsync(Instance instance)
    {
        if (instance.TimeoutAt <= Now)
        {
            return End(new InstanceEvents(engine.Definition, key, Now).TimeOut(instance));
        }

        if (engine.Faults.Find(instance.Id) is { } fault)
        {
            return Apply(CreateTurn(instance).Block(fault));
        }

        if (instance is { Error: { } reason } && instance.BlockedIn == engine.Definition.Build)
        {
            return Apply(new(instance) { Fault = new(reason.Code, reason.Message) });
        }

        // Mesh drops a live object whenever the stored state may differ from what the object has seen.
        if (cache.IsCreated && cache.Value is { IsReplaying: false } execution && Settings.AlwaysReplay != true)
        {
            var live = await RunTurnAsync(instance, () => new(execution, [])).ConfigureAwait(false);
            var compares = Settings.ComparesReplays && live.Fault is null;
            return Apply(compares ? await CompareWithReplayAsync(instance, live).ConfigureAwait(false) : live);
        }

        cache.Reset();
        var rows = await ReadHistoryAsync().ConfigureAwait(false);
        return Apply(await RunTurnAsync(instance, () => engine.Replayer.Replay(key, instance, rows)).ConfigureAwait(false));
    }

    private HistoryRow BeginHistory(Instance run, HistoryEntry start)
    {
        if (run.Restarts > 0)
        {
            history.Clear();
        }

        var json = RawJson.FromRecord(start);
        history.Set(run.LastNumber, json);
        return new(run.LastNumber, start, json.Bytes);
    }

    private InstanceTurn CreateTurn(Instance instance)
    {
        var steps = engine.Steps;
        var facts = new TurnFacts(Now, _workers.TryReserve, _isDraining, steps.Has, engine.CreateId, commit.Messages.ValidateReceiver)
        {
            NextNumber = engine.NextNumber,
            MustPoll = _mustPoll,
            IsPaced = _workers.IsPaced,
            Pauses = _pauses,
            SentAt = SentAt,
        };
        return new(engine.Definition, key, instance, facts);
    }

    private ValueTask<TurnResult> RunTurnAsync(Instance instance, Func<ReplayResult> getExecution) =>
        RunTurnAsync(instance, turn => turn.Run(getExecution));

    private async ValueTask<TurnResult> RunTurnAsync(Instance instance, Func<InstanceTurn, TurnResult> run)
    {
        var turn = CreateTurn(instance);
        try
        {
            return await engine.Turns.RunAsync(instance.Id, () => run(turn)).ConfigureAwait(false);
        }
        catch (WorkflowFaultException fault)
        {
            if (fault.IsLasting)
            {
                engine.Faults.Add(key, instance.Id, fault);
            }

            return turn.Block(fault);
        }
    }

    /// <summary>Repeats a turn after a replay. Only the consequences of the first turn are kept, so no step runs twice.</summary>
    private async ValueTask<TurnResult> CompareWithReplayAsync(Instance instance, TurnResult live)
    {
        var rows = await ReadHistoryAsync().ConfigureAwait(false);
        var replayed = await RunTurnAsync(instance, () => engine.Replayer.Replay(key, instance, rows, isSilent: true))
            .ConfigureAwait(false);
        using var execution = replayed.Execution;
        return ReplayComparison.FindFault(live, replayed) is { } fault ? CreateTurn(instance).Block(fault) : live;
    }

    /// <summary>Stores the result of a turn. Returns the instance, which is a new run if a waiting signal has started one.</summary>
    private Instance Apply(TurnResult result)
    {
        if (result.Instance.Starts is null)
        {
            return Store(result);
        }

        var (instance, next) = StartingSignals.Settle(result.Instance, engine.Definition);
        instance = Store(result with { Instance = instance });
        if (next is null)
        {
            return instance;
        }

        var run = next.AddTo(CreateRun(next.Start.Input));
        BeginHistory(run, new("start", WorkflowOperationKind.Start, Now) { Value = next.Start.Input, Context = next.Start.Context });
        return Apply(new(run) { HasMore = true });
    }

    private Instance Store(TurnResult result)
    {
        result = result.Fault is null ? result : result with { Instance = InstanceEvents.Dequeue(result.Instance) };
        result = result.Instance.NeedsExtendedFormat ? Settle(result) : result;
        var (before, after) = (Instance, result.Instance);
        KeepOrDropExecution(result);
        Array.ForEach(result.History.Removed, history.Remove);
        Array.ForEach(result.History.Added, entry => history.Set(entry.Key, entry.Value));
        foreach (var message in result.Messages)
        {
            commit.Send(message);
        }

        foreach (var parent in after.IsActive ? [] : after.Parents)
        {
            commit.Send(SystemCalls.CreateAnswer(parent, after));
        }

        foreach (var waiter in after.IsActive ? [] : after.Waiters ?? [])
        {
            commit.Send(waiter.CreateAnswer(after.Phase));
        }

        after = after is { IsActive: false, Waiters: not null } ? after with { Waiters = null } : after;
        Save(after.IsActive ? after : after with { Parents = [] });
        SetWake(WakeTime.Choose(result, WakeAt, Settings, Now, _mustPoll));
        commit.OnCommitted(() => OnCommitted(before, result));
        if (Settings.Safeguards.IsOn(Safeguard.StepsBeginAfterCommit))
        {
            commit.OnCommitted(() => BeginSteps(result));
        }
        else
        {
            BeginSteps(result);
        }

        return after;
    }

    private void KeepOrDropExecution(TurnResult result)
    {
        if (result.Execution is not { } execution || (execution.History.Count <= MaxCheapHistory && JoinsLongQueue(result.Instance)))
        {
            cache.Reset();
            result.Execution?.Dispose();
            _workers.Cancel();
            return;
        }

        cache.GetOrCreate(() => execution);
        if (result.Attempts.Count > 0)
        {
            execution.Disposed += _workers.Cancel;
            commit.OnCommitted(() => execution.Disposed -= _workers.Cancel);
        }
    }

    private bool JoinsLongQueue(Instance instance) => engine.Steps.Workers.HasLongQueue
        && WaitPlace.FindQueuedAt(instance) == Now && instance.Open.TrueForAll(static open => open.IsIdle);

    /// <summary>Answers requests, and gives back the slots that the turn has not used.</summary>
    private TurnResult Settle(TurnResult result)
    {
        var (instance, answered) = RequestAnswers.Settle(result.Instance, result.Answers, engine.Definition, key);
        foreach (var (request, outcome) in answered)
        {
            answers.Add(request, outcome);
            if (request is { IsCall: false, ReplyTo: null }
                && result.Instance.Signals.Find(signal => signal.Request == request.Id) is { } lost)
            {
                AfterCommit(() => engine.Monitor.OnSignalDropped(key, lost.Method)); // no sender sees the refusal
            }
        }

        if (Settings.Safeguards.IsOn(Safeguard.UnusedGrantsAreReleased))
        {
            instance = Slots.DropUnused(instance, step => Leases.HasExpired(step, Now) && !engine.Steps.Has(key, step.Attempt!));
        }

        return result with { Instance = instance };
    }

    private void Save(Instance instance)
    {
        var before = Instance;
        var isExtended = instance.NeedsExtendedFormat;

        // After the last limit was removed, a release would stay in the store. A limit that returns finds its unused tickets by itself.
        var hasLimits = !Settings.Limits.IsEmpty || !engine.Host.IsMissing(LimitCalls.Service);
        if (hasLimits && (isExtended || before.NeedsExtendedFormat))
        {
            foreach (var message in Slots.CreateMessages(engine.Definition, key, before, instance))
            {
                Send(message);
            }
        }

        foreach (var message in EndWaiter.CreateMessages(new(engine.Definition.Service, key), before, instance, AnsweredId))
        {
            Send(message);
        }

        var raisesFormat = isExtended && instance.Format < Instance.ExtendedFormat
            && Settings.Safeguards.IsOn(Safeguard.FeaturesRaiseFormat);
        cell.Value = raisesFormat ? instance with { Format = Instance.ExtendedFormat } : instance;
    }

    private void SetWake(DateTimeOffset due)
    {
        if (due != WakeAt)
        {
            commit.Reminders.Set(Reminder, due, SystemCalls.Wake);
        }
    }

    private void BeginSteps(TurnResult result)
    {
        foreach (var attempt in result.Attempts)
        {
            engine.Steps.Start(attempt, _beganAt);
        }
    }

    /// <summary>
    /// Stops obsolete local steps, and reports the commit. Steps on other nodes learn that they must stop when they next renew their
    /// leases.
    /// </summary>
    private void OnCommitted(Instance before, TurnResult result)
    {
        var after = result.Instance;
        if (after.IsActive)
        {
            engine.Steps.Stop(after.Open.Where(open => open.IsCancelling).Select(open => open.Attempt).OfType<string>());
        }
        else
        {
            engine.Steps.Discard(before.Open.Select(open => open.Attempt).OfType<string>());
        }

        engine.Monitor.OnCommitted(key, before, result);
        engine.Steps.Workers.OnCommitted(key, before, after);
        if (!_areAsksPaced && engine.Pacing is { } pacing && WaitPlace.FindLimitWaiter(after) is not null)
        {
            FindNewTickets(before, after).ForEach(ticket => pacing.OnUnpacedAsk(ticket.Limit));
        }

        if (result.LeftLimit is { } limit)
        {
            engine.Waits.OnLimitLeft(limit);
        }

        if (after.BlockedIn is not null || !after.IsActive)
        {
            engine.Faults.Remove(after.Id);
        }

        if (!after.IsActive)
        {
            engine.Ends.OnCommitted(after.Id, after);
        }
    }
}
