namespace Mesh.Workflows;

/// <summary>Shows an instance to callers and operators. It changes nothing.</summary>
/// <param name="showsCauses">Whether errors include the messages of exceptions.</param>
internal readonly struct InstanceDisplay(bool showsCauses)
{
    private const int MaxPageSize = 1_000;
    private const int MaxPageBytes = 256 * 1024;

    public WorkflowStatus<TResult> CreateStatus<TResult>(Instance instance, Func<RawJson?, TResult> readResult) => new()
    {
        Phase = instance.Phase,
        StartedAt = instance.Phase == WorkflowPhase.NotStarted ? null : instance.StartedAt,
        EndedAt = instance.EndedAt,
        Result = instance.Phase == WorkflowPhase.Completed ? readResult(instance.Result) : default,
        Error = instance.Error?.ToPublic(showsCauses),
        IsCancellationRequested = instance.CancelledAt is not null,
        Open = [.. instance.Open.Select(CreateOperation)],
        UnreceivedSignals = [.. instance.Signals.Select(signal => signal.Method)],
        UnhandledSignals = [.. (instance.Unhandled ?? []).Select(signal => signal.ToPublic())],
        View = instance.View?.ToElement(),
        TimeoutAt = instance.IsActive ? instance.TimeoutAt : null,
        ReplacedFailure = instance.ReplacedFailure?.ToPublic(showsCauses),
    };

    /// <exception cref="MeshException">The limit is out of range.</exception>
    public async ValueTask<IReadOnlyList<WorkflowEvent>> ReadHistoryAsync(
        Instance instance, IStateMap<long, RawJson> history, long after, int limit)
    {
        if (limit is < 1 or > MaxPageSize)
        {
            throw MeshException.Refused("bad-arguments", $"The limit is {limit}; it must be from 1 to {MaxPageSize}.");
        }

        var (events, bytes) = (new List<WorkflowEvent>(), 0);
        await foreach (var (number, json) in history.Entries(KeyRange.After(after), limit: limit).ConfigureAwait(false))
        {
            var row = HistoryRow.Parse(number, json);
            events.Add(CreateEvent(row, instance));
            if ((bytes += row.Bytes) >= MaxPageBytes)
            {
                break;
            }
        }

        return events;
    }

    private WorkflowOperation CreateOperation(OpenOperation open) => new(open.Name, open.Kind, open.StartedAt)
    {
        Target = open.Target,
        IsRunning = open.Attempt is not null,
        HasEnded = open.Outcome is not null,
        DueAt = open.Due,
        FailedAttempts = open.Failures,
        LastError = open.LastError?.ToPublic(showsCauses),
        Checkpoint = open.Checkpoint?.ToElement(),
        Limit = open.Slot?.Limit,
        QueuedAt = open.QueuedAt,
        DelaysRace = open.DelaysRace,
    };

    private WorkflowEvent CreateEvent(HistoryRow row, Instance instance) => new(row.Number, row.Entry.Name, row.Entry.Kind, row.Entry.At)
    {
        StartedAt = row.Entry.StartedAt,
        Target = row.Entry.Target,
        Value = row.Entry.Value?.ToElement(),
        Error = row.Entry.Error?.ToPublic(showsCauses),
        FailedAttempts = row.Entry.Failures,
        IsLate = row.Entry.LateAfter is not null,
        MayBeUnhandled = instance.Unhandled?.Exists(signal => signal.Receive == row.Entry.Name) == true,
    };
}
