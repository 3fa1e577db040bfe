using Mesh.Primitives;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>Runs the turn of one request to an instance, and puts its result into the request's commit.</summary>
internal sealed class InstanceStore(
    WorkflowEngine engine,
    string key,
    IState<WorkflowState> state,
    IStateMap<long, RawJson> history,
    RequestMessages messages,
    RequestReminders reminders,
    ILocal<Execution> cache)
{
    private const string Reminder = "wake";

    private readonly TimeSpan _beganAt = engine.Clock.Monotonic();

    /// <summary>The node's time, which stays the same throughout the request.</summary>
    public DateTimeOffset Now { get; } = WorkflowLimits.Truncate(engine.Clock.GetUtcNow());

    public IStateMap<long, RawJson> History => history;

    /// <exception cref="PostponedException">A newer version of Mesh has stored the instance.</exception>
    public Instance Instance => state.Value.Instance is { Format: <= Instance.CurrentFormat } instance
        ? instance
        : throw new PostponedException($"{engine.Definition.Service}/{key} was stored by a newer version of Mesh. Upgrade this node.");

    private WorkflowSettings Settings => engine.Definition.Settings;

    private DateTimeOffset? WakeAt => reminders.Current.All.TryGetValue(Reminder, out var reminder) ? reminder.Due : null;

    /// <summary>Stores a new instance with the first entry of its history, and runs its method.</summary>
    public Instance Start(Instance instance, HistoryEntry start)
    {
        var json = RawJson.FromRecord(start);
        history.Set(instance.LastNumber, json);
        return Apply(RunTurn(instance, () => engine.Replayer.Replay(key, instance, [new(instance.LastNumber, start, json.Bytes)])));
    }

    /// <summary>Gives the method the events of an instance, and stores what follows.</summary>
    public async ValueTask<Instance> AdvanceAsync(Instance instance)
    {
        // Mesh drops a live object whenever the stored state may differ from what the object has seen.
        if (cache.IsCreated && cache.Value is { IsReplaying: false } execution && Settings.AlwaysReplay != true)
        {
            return Apply(RunTurn(instance, () => new(execution, [])));
        }

        cache.Reset();
        var rows = new List<HistoryRow>();
        await foreach (var (number, json) in history.Entries(limit: int.MaxValue).ConfigureAwait(false))
        {
            rows.Add(HistoryRow.Parse(number, json));
        }

        engine.Monitor.OnReplay();
        return Apply(RunTurn(instance, () => engine.Replayer.Replay(key, instance, rows)));
    }

    /// <summary>Stores an instance that has ended without a turn.</summary>
    public Instance End(Instance instance) => Apply(new(instance));

    /// <summary>Stores a change that the method does not need to see.</summary>
    public void Update(Instance instance)
    {
        state.Value = WorkflowState.From(instance);
        SetWake(WakeTime.ChooseAfterRenewal(instance, WakeAt, Settings, Now));
    }

    public void Delete() => state.DeleteKey();

    public void Send(Storage.OutgoingMessage message) => messages.Add(message, "Messages cannot be sent");

    private TurnResult RunTurn(Instance instance, Func<ReplayResult> getExecution)
    {
        var facts = new TurnFacts(Now, engine.Steps.Capacity, engine.Steps.IsDraining, engine.Steps.Has, engine.CreateId, messages.ValidateReceiver);
        return new InstanceTurn(engine.Definition, key, instance, facts).Run(getExecution);
    }

    private Instance Apply(TurnResult result)
    {
        var (before, after) = (Instance, result.Instance);
        if (result.Execution is { } execution)
        {
            cache.GetOrCreate(() => execution);
        }
        else
        {
            cache.Reset();
        }

        Array.ForEach(result.History.Removed, history.Remove);
        Array.ForEach(result.History.Added, entry => history.Set(entry.Key, entry.Value));
        foreach (var message in result.Messages.Concat(after.IsActive ? [] : after.Parents.Select(parent => SystemCalls.CreateAnswer(parent, after))))
        {
            Send(message);
        }

        state.Value = WorkflowState.From(after.IsActive ? after : after with { Parents = [] });
        SetWake(WakeTime.Choose(result, WakeAt, Settings, Now));
        messages.AfterCommit += () => OnCommitted(before, result);
        if (Settings.Applies(WorkflowRule.StepsBeginAfterCommit))
        {
            messages.AfterCommit += () => BeginSteps(result);
        }
        else
        {
            BeginSteps(result);
        }

        return after;
    }

    private void SetWake(DateTimeOffset due)
    {
        if (due != WakeAt)
        {
            reminders.Set(Reminder, due, SystemCalls.Wake);
        }
    }

    private void BeginSteps(TurnResult result)
    {
        foreach (var attempt in result.Attempts)
        {
            engine.Steps.Start(attempt, _beganAt);
        }
    }

    /// <summary>Steps on other nodes learn that they must stop when they next renew their leases.</summary>
    private void OnCommitted(Instance before, TurnResult result)
    {
        var after = result.Instance;
        engine.Steps.Stop((after.IsActive ? after.Open.Where(open => open.IsCancelling) : before.Open).Select(open => open.Attempt).OfType<string>());
        engine.Monitor.OnCommitted(key, before, result);
        if (!after.IsActive)
        {
            engine.Waiters.OnEnded(after);
        }
    }
}
