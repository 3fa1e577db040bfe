using System.Diagnostics.CodeAnalysis;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>One run of a workflow's method in memory. It knows no store and no clock. Only the key's turn may use it.</summary>
/// <remarks>An execution is a cache: a replay of the history can always create it again.</remarks>
internal sealed class Execution : IDisposable
{
    [SuppressMessage("Usage", "CA2213", Justification = "It has no timer, and steps may still hold its token.")]
    private readonly CancellationTokenSource _cancellation = new();
    private readonly HistoryEntry _start;
    private readonly List<TurnMessage> _messages = [];
    private readonly List<HistoryEntry> _unobserved = [];
    private WorkflowObject? _workflow;
    private HashSet<string>? _skipped;
    private SendCheck _sendFilters;
    private volatile bool _isDisposed;

    /// <param name="definition">The workflow.</param>
    /// <param name="key">The key of the instance.</param>
    /// <param name="instance">The instance. The outcomes of its late operations join the history.</param>
    /// <param name="rows">The stored history.</param>
    /// <param name="onOtherThread">Receives a fault that another thread causes while the execution is in use.</param>
    public Execution(
        WorkflowDefinition definition,
        string key,
        Instance instance,
        IReadOnlyList<HistoryRow> rows,
        Action<WorkflowFaultException> onOtherThread)
    {
        (Definition, Key, InstanceId) = (definition, key, instance.Id);
        (Now, IsReplaying) = (instance.StartedAt, instance.Build is not null);
        _start = rows is [{ Entry: { Kind: WorkflowOperationKind.Start } start }, ..]
            ? start
            : throw new WorkflowFaultException(
                "history-damaged", "The history has no start. Restore it from an export, or terminate the instance.");
        Context = _start.Context is { } context ? RequestContext.Parse(context.ToUtf8()) : null;
        Scheduler = new(definition.Safeguards.IsOn(Safeguard.OneThread), fault =>
        {
            if (!_isDisposed) // the disposal of the workflow object may cancel tokens
            {
                onOtherThread(fault);
            }
        });

        var current = new List<HistoryRow>(rows.Count);
        History = new(rows, instance.LastNumber, current);
        foreach (var late in instance.Open.Where(operation => operation is { LateAfter: not null, Outcome: not null }))
        {
            current.Add(History.Append(late.ToEntry(late.Outcome!)));
        }

        Recorded = new(current, definition, _start.Retry);
        Output = new(instance);
        Signals = new(this);
    }

    /// <summary>Raised when the execution is dropped, for example because its turn was not committed.</summary>
    public event Action? Disposed;

    public WorkflowDefinition Definition { get; }

    public string Key { get; }

    /// <inheritdoc cref="Instance.Id"/>
    public string InstanceId { get; }

    /// <summary>The request context of the caller that has started the instance.</summary>
    public RequestContext? Context { get; }

    /// <inheritdoc cref="HistoryEntry.Trace"/>
    public string? Trace => _start.Trace;

    public WorkflowScheduler Scheduler { get; }

    public History History { get; }

    public RecordedOutcomes Recorded { get; }

    public MethodOutput Output { get; }

    public SignalWatch Signals { get; }

    /// <summary>What the method is waiting for, in the order in which it asked.</summary>
    public OrderedDictionary<string, Operation> Open { get; } = [];

    /// <summary>The names of the messages and events that a replay has sent, because they were added to the code.</summary>
    public List<string> LateMessages { get; } = [];

    /// <summary>The operations whose contenders have completed after they had lost a race, since the last turn.</summary>
    public List<string> CompletedLosers { get; } = [];

    /// <summary>The first operations of the completed contenders whose results the method has not got, since the last turn.</summary>
    public List<string> MissedResults { get; } = [];

    /// <summary>The waits without a canceled token that contenders have begun after their race, since the last turn.</summary>
    public List<string> RefusedWaits { get; } = [];

    /// <summary>The failures that the method has been given, except those of finished rounds.</summary>
    public List<FailedOperation> Failures { get; } = [];

    /// <inheritdoc cref="IWorkflowContext.Now"/>
    public DateTimeOffset Now { get; private set; }

    /// <summary>Whether the method is at a place that the instance has already passed.</summary>
    public bool IsReplaying { get; set; }

    /// <summary>Whether the execution exists only for a comparison, so that its logger stays silent.</summary>
    public bool IsSilent { get; init; }

    /// <summary>The number of times that the method has begun or continued.</summary>
    public long Runs { get; private set; }

    /// <summary>The value of <see cref="Runs"/> when the method threw; null if it has not thrown.</summary>
    public long? ThrewInRun { get; private set; }

    /// <summary>The number of messages for the next commit.</summary>
    public int MessageCount => _messages.Count;

    /// <summary>The size of the messages for the next commit.</summary>
    public long MessageBytes { get; private set; }

    /// <summary>Counts the rounds of loops since the method last waited.</summary>
    public int RoundsWithoutWait { get; set; }

    /// <summary>Counts the operations since the method last waited.</summary>
    public int OperationsWithoutWait { get; set; }

    /// <summary>Counts how often Mesh has inspected the method's tasks for a receive, since the last turn.</summary>
    public int Inspections { get; set; }

    /// <summary>The task of the method.</summary>
    public Task<RawJson?> Result { get; private set; } = Task.FromResult<RawJson?>(null);

    public WorkflowObject Workflow => _workflow!;

    /// <summary>The token that the method gets.</summary>
    public CancellationToken Token => _cancellation.Token;

    public bool IsCancellationRequested => _cancellation.IsCancellationRequested;

    /// <summary>Runs the method until it first waits.</summary>
    /// <exception cref="WorkflowFaultException">The method has broken a rule.</exception>
    public void Begin(WorkflowActivator activator) => WorkPool.Run(
        _ =>
        {
            // The method's continuations keep this execution context, so it must hold nothing of the current request.
            AmbientContext.Begin(Context);
            _sendFilters = new(activator.GetSendFilters?.Invoke(), Definition.Service, Key);
            _workflow = activator.Create(Key, () => (IsReplaying || IsSilent) && Scheduler.IsOnTurnThread);
            Run(() => Result = Definition.Run(_workflow.Value, new WorkflowContext(this), _start.Value, _cancellation.Token));
        },
        this);

    /// <summary>Adds a new outcome to the history, and runs the method until it waits again.</summary>
    /// <inheritdoc cref="Begin" path="/exception"/>
    public void Record(HistoryEntry entry)
    {
        var row = History.Append(entry);
        if (entry.Kind == WorkflowOperationKind.Cancel || Open.ContainsKey(entry.Name))
        {
            Deliver(entry);
        }
        else
        {
            Recorded.Add(row);
        }
    }

    /// <summary>Gives the method the earliest recorded outcome that it waits for. Returns false if there is none.</summary>
    /// <inheritdoc cref="Begin" path="/exception"/>
    public bool TryDeliverRecorded()
    {
        if (Recorded.TakeNext(Open.ContainsKey) is not { } entry)
        {
            return false;
        }

        Deliver(entry);
        return true;
    }

    /// <summary>Completes an operation without recording it, to find out what the method asks for afterward.</summary>
    /// <inheritdoc cref="Begin" path="/exception"/>
    public void Skip(Operation operation)
    {
        (_skipped ??= []).Add(operation.Name);
        Deliver(new(operation.Name, operation.Kind, Now));
    }

    public bool WasSkipped(string name) => _skipped?.Contains(name) == true;

    /// <summary>Opens an operation that has no result.</summary>
    public Task Ask(Operation operation) => Ask(operation, static _ => default(NoValue));

    /// <summary>Opens an operation. The task never completes if the operation breaks a rule.</summary>
    public Task<T> Ask<T>(Operation operation, Func<RawJson?, T> read)
    {
        if (operation.Token.IsCancellationRequested)
        {
            return Task.FromCanceled<T>(operation.Token);
        }

        if (operation is { IsWait: true, Contender.HasEnded: true })
        {
            RefusedWaits.AddRange(IsReplaying ? [] : [operation.Name]);
            return Task.FromCanceled<T>(new(canceled: true));
        }

        var completion = new TaskCompletionSource<T>();
        if (Recorded.Find(operation.Name) is { } recorded)
        {
            if (!TryMatch(operation, recorded.Kind, recorded.Target))
            {
                return completion.Task;
            }

            Recorded.MarkAskedFor(operation.Name);
        }

        if (!operation.IsWork)
        {
            operation.Withdraw = () => Withdraw(operation, completion);
            operation.Withdrawal = operation.Token.Register(operation.Withdraw);
        }

        operation.Task = completion.Task;
        operation.Run = Runs;
        operation.AskedAt = Now;
        operation.After = Recorded.Position;
        operation.Complete = entry =>
        {
            operation.Withdrawal.Unregister();
            operation.Request = entry.Request;
            if (entry.IsCancelled)
            {
                completion.SetCanceled(operation.Token);
            }
            else if (entry.Error is { } error)
            {
                Failures.Add(new(entry, Definition.Settings.InspectsTasks ? TaskInternals.GetWithWaiters(completion.Task) : [], Runs));
                completion.SetException(error.ToException(Definition.Values.Json));
            }
            else if (entry.IsVoid && !operation.CanCatchUp)
            {
                throw WorkflowValues.CreateUnreadable<T>("The recorded result of", entry.Name, ", because the operation had no result.");
            }
            else
            {
                completion.SetResult(WasSkipped(entry.Name) ? default! : read(entry.Value));
            }
        };
        Open[operation.Name] = operation;
        operation.Contender?.OnBegun(operation);
        Signals.OnBegun(operation);
        return completion.Task;
    }

    /// <summary>Records a message or an event and sends it with the next commit, unless the history already has it.</summary>
    public void Send(Operation operation, DurableKey to, StoredCall call, TurnEvent? published = null)
    {
        if (Recorded.Find(operation.Name) is { } recorded)
        {
            if (TryMatch(operation, recorded.Kind, recorded.Target))
            {
                Recorded.TryUse(operation.Name);
            }

            return;
        }

        if (!HasValidArguments(operation) || !PassesFilters(operation, to, call, published))
        {
            return;
        }

        if (IsReplaying)
        {
            LateMessages.Add(operation.Name);
        }

        History.Append(
            new(operation.Name, operation.Kind, Now) { Target = operation.Target, LateAfter = IsReplaying ? Recorded.Position : null });
        Send(to, call, published);
    }

    /// <summary>Sends a message with the next commit, in the context and the trace of the instance.</summary>
    public void Send(DurableKey to, StoredCall call, TurnEvent? published = null)
    {
        var message = MessageTrace.Add((call with { Context = Context }).ToMessage(to), Trace);
        _messages.Add(new(message, published));
        MessageBytes += message.Bytes;
    }

    /// <summary>Runs the send filters for a wait for the end of another instance, in the context of this instance.</summary>
    /// <exception cref="WorkflowFaultException">A filter has refused the wait.</exception>
    public void CheckWait(Operation wait) => WorkPool.Run(
        _ =>
        {
            var to = SystemCalls.ParseTarget(wait.Target!);
            try
            {
                AmbientContext.Run(Context, () => _sendFilters.Run(MeshSendKind.Message, to.Service, to.Key, EndWaiter.AwaitMethod));
            }
            catch (Exception exception) // filters may throw anything
            {
                throw CreateRefusal(wait, exception);
            }
        },
        this);

    public TurnMessage[] TakeMessages()
    {
        TurnMessage[] messages = [.. _messages];
        _messages.Clear();
        MessageBytes = 0;
        return messages;
    }

    /// <summary>Checks that an operation has the kind that was stored under its name, and fails the turn otherwise.</summary>
    public bool TryMatch(Operation operation, WorkflowOperationKind kind, string? target)
    {
        var hasMatchingTarget = kind switch
        {
            WorkflowOperationKind.Receive => Definition.IsSignal(target, operation.Target),
            WorkflowOperationKind.Sleep => (target is null) == (operation.Target is null),
            _ => true,
        };
        if (operation.Kind == kind && hasMatchingTarget)
        {
            return true;
        }

        Scheduler.Fail(new(
            "code-mismatch",
            $"The code asks for '{operation.Name}' as {Describe(operation.Kind, operation.Target)}, but the instance has it as "
            + $"{Describe(kind, target)}. Give the new operation another name, and guard it with IsChanged."));
        return false;

        static string Describe(WorkflowOperationKind kind, string? target) => kind switch
        {
            WorkflowOperationKind.Receive => $"{kind} of '{target}'",
            WorkflowOperationKind.Sleep when target is not null => "WaitForEndAsync",
            _ => $"{kind}",
        };
    }

    /// <summary>Drops the open sleeps and receives whose names start with a prefix. Their tasks never complete.</summary>
    public void DropWaits(string prefix)
    {
        for (var index = Open.Count - 1; index >= 0; index--)
        {
            if (Open.GetAt(index).Value is { IsWork: false } wait && wait.Name.StartsWith(prefix, StringComparison.Ordinal))
            {
                wait.Withdrawal.Unregister();
                Signals.OnDropped(wait);
                Open.RemoveAt(index);
            }
        }
    }

    /// <summary>
    /// Whether a receive is known to be wanted, without a look at any task. The method or a contender has begun the receive last, and
    /// waits for no other operation.
    /// </summary>
    public bool IsExact(Operation receive) => receive.Contender?.SoleOperation == receive || (Open.Count == 1 && receive.Run == Runs);

    /// <summary>Forgets the failures of a round or a method that has ended, and notes those that no code has seen.</summary>
    public void CloseFailures(string prefix)
    {
        _unobserved.AddRange(Failures.Where(failure => IsClosed(failure) && failure.IsUnobserved).Select(failure => failure.Entry));
        Failures.RemoveAll(IsClosed);

        bool IsClosed(FailedOperation failure) => failure.Entry.Name.StartsWith(prefix, StringComparison.Ordinal);
    }

    public HistoryEntry[] TakeUnobserved()
    {
        HistoryEntry[] entries = [.. _unobserved];
        _unobserved.Clear();
        return entries;
    }

    public string[] TakeCompletedLosers() => Take(CompletedLosers);

    public string[] TakeMissedResults() => Take(MissedResults);

    public string[] TakeRefusedWaits() => Take(RefusedWaits);

    public void Dispose()
    {
        _isDisposed = true;
        Interlocked.Exchange(ref _workflow, null)?.Release();
        Disposed?.Invoke();
    }

    private static string[] Take(List<string> names)
    {
        string[] taken = [.. names];
        names.Clear();
        return taken;
    }

    private static WorkflowFaultException CreateRefusal(Operation operation, Exception cause) =>
        new("send-refused", $"A filter has refused '{operation.Name}'. Allow it, or terminate the instance.", cause);

    /// <summary>Fails the turn if the receiver would refuse a message. A message that the history already has is not checked.</summary>
    private bool HasValidArguments(Operation operation)
    {
        try
        {
            operation.Message?.Call.ThrowIfReceiverRefuses();
            return true;
        }
        catch (MeshException refusal)
        {
            Scheduler.Fail(new("invalid-operation", $"'{operation.Name}' is not a valid message. {refusal.Message}"));
            return false;
        }
    }

    /// <summary>
    /// Runs the send filters. A refusal fails the turn. The method must not see the refusal, because a filter may decide differently in a
    /// replay.
    /// </summary>
    private bool PassesFilters(Operation operation, DurableKey to, StoredCall call, TurnEvent? published = null)
    {
        try
        {
            if (published is not null)
            {
                _sendFilters.Run(MeshSendKind.Publish, published.To.Topic, published.To.Key);
            }
            else
            {
                _sendFilters.Run(MeshSendKind.Message, to.Service, to.Key, call.Method);
            }

            return true;
        }
        catch (Exception exception) // filters may throw anything
        {
            Scheduler.Fail(CreateRefusal(operation, exception));
            return false;
        }
    }

    private void Deliver(HistoryEntry entry)
    {
        NoteAwaitedReceives(entry);
        var ending = entry.Kind == WorkflowOperationKind.Cancel ? null : Open.GetValueOrDefault(entry.Name);
        var signal = Signals.OnEvent(entry, ending);
        var isInLostRace = signal is not null && ending!.Contender is { Race.IsAwaited: false };
        var unread = signal is not null && (isInLostRace || !Signals.IsRead(ending!)) ? signal : null;
        var viewVersion = Output.ViewVersion;
        Run(() =>
        {
            if (entry.At > Now && entry.LateAfter is null)
            {
                Now = entry.At;
            }

            if (entry.Kind == WorkflowOperationKind.Cancel)
            {
                _cancellation.Cancel();
            }
            else if (Open.Remove(entry.Name, out var operation))
            {
                operation.Complete(entry);
            }
        });
        if (unread is not null && OperationsWithoutWait + RoundsWithoutWait == 0 && viewVersion == Output.ViewVersion
            && !Result.IsCompleted && (isInLostRace || ending!.Contender?.Task?.IsCompleted != true))
        {
            Signals.OnNoReaction(unread, ending!);
        }
    }

    /// <summary>Remembers which code waits for the receives that can lose a <c>Task.WhenAny</c> against the next event.</summary>
    private void NoteAwaitedReceives(HistoryEntry next)
    {
        foreach (var operation in Open.Values)
        {
            if (operation is { Kind: WorkflowOperationKind.Receive, WasAwaited: false } && operation.Contender?.SoleOperation != operation
                && Definition.Settings.InspectsTasks
                && (next.Kind == WorkflowOperationKind.Cancel ? operation.Token != Token : operation.Name != next.Name))
            {
                Inspections++;
                operation.NoteWaiters();
            }
        }
    }

    private void Run(Action action)
    {
        (RoundsWithoutWait, OperationsWithoutWait) = (0, 0);
        Runs++;
        Scheduler.Run(action);
        if (IsReplaying)
        {
            Scheduler.Thrown.Clear(); // the first run has reported them
        }

        if (Result.IsFaulted || Result.IsCanceled)
        {
            ThrewInRun ??= Runs;
        }

        if (Result.IsCompleted)
        {
            DropWaits(prefix: "");
        }
    }

    private void Withdraw<T>(Operation operation, TaskCompletionSource<T> completion)
    {
        if (!Scheduler.IsOnTurnThread)
        {
            Scheduler.Fail(new(
                "not-deterministic",
                $"The token of '{operation.Name}' was cancelled by a timer or by another thread. Use SleepAsync and Cancel."));
        }
        else if (Open.Remove(operation.Name))
        {
            operation.Withdrawal.Unregister();
            completion.SetCanceled(operation.Token);
        }
    }
}
