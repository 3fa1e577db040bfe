using Mesh.Contracts;
using Mesh.Keys;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>
/// Turns the method's requests into operations of its execution. The method has a context, and so does each round of a loop.
/// </summary>
/// <remarks>
/// A request that breaks a rule fails the turn and returns a task that never completes, so that no catch block compensates for it.
/// </remarks>
internal sealed class WorkflowContext(Execution execution, WorkflowContext? outer = null, string prefix = "") : IWorkflowContext
{
    private readonly HashSet<string> _ids = []; // the IDs of all entries that this context and its nested contexts may have added
    private Dictionary<string, bool>? _changes;
    private List<ReceivedRequest>? _requests; // the requests that a round has received
    private bool _hasEnded;

    public string Key => execution.Key;

    public DateTimeOffset Now => execution.Now;

    public DateTimeOffset? DueTime => ScheduledRuns.FindDueTime(execution.Context, Definition.Service, Key);

    private WorkflowDefinition Definition => execution.Definition;

    private WorkflowValues Values => execution.Definition.Values;

    private WorkflowContext? Outer => outer;

    public Task<T> StepAsync<T>(
        string name, Func<StepContext, Task<T>> body, StepOptions? options = null, CancellationToken cancellationToken = default)
    {
        if (Claim(name) is not { } fullName || !IsStorable<T>("The result of", fullName))
        {
            return Never<T>();
        }

        return Step(fullName, WithResult(Copy(fullName, body), Values, fullName), options, CreateReader<T>(fullName), cancellationToken);

        static Func<StepContext, Task<RawJson?>> WithResult(Func<StepContext, Task<T>> body, WorkflowValues values, string name) =>
            async step => values.WriteChecked(await body(step).ConfigureAwait(false), "The result of", name);
    }

    public Task StepAsync(
        string name, Func<StepContext, Task> body, StepOptions? options = null, CancellationToken cancellationToken = default)
    {
        return Claim(name) is { } fullName
            ? Step<NoValue>(fullName, WithoutResult(Copy(fullName, body)), options, null, cancellationToken)
            : Never<NoValue>();

        static Func<StepContext, Task<RawJson?>> WithoutResult(Func<StepContext, Task> body) => async step =>
        {
            await body(step).ConfigureAwait(false);
            return null;
        };
    }

    public Task SleepAsync(string name, TimeSpan duration, CancellationToken cancellationToken = default) => Claim(name) is { } fullName
        ? execution.Ask(new(fullName, WorkflowOperationKind.Sleep, cancellationToken) { Duration = ToLimit(duration) })
        : Never<NoValue>();

    public Task SleepUntilAsync(string name, DateTimeOffset time, CancellationToken cancellationToken = default) =>
        Claim(name) is { } fullName
            ? execution.Ask(new(fullName, WorkflowOperationKind.Sleep, cancellationToken) { Until = time })
            : Never<NoValue>();

    public Task<T> ReceiveAsync<T>(string name, CancellationToken cancellationToken = default)
        where T : class => Receive<T>(name, timeout: null, cancellationToken);

    public Task<T?> ReceiveAsync<T>(string name, TimeSpan timeout, CancellationToken cancellationToken = default)
        where T : class => Receive<T?>(name, ToLimit(timeout), cancellationToken);

    public Task<IWorkflowRequest<TRequest, TResult>?> ReceiveRequestAsync<TRequest, TResult>(
        string name, TimeSpan timeout, CancellationToken cancellationToken = default)
        where TRequest : class
    {
        if (CreateReceive(name, typeof(TRequest), typeof(TResult), ToLimit(timeout), cancellationToken) is not { } receive)
        {
            return Never<IWorkflowRequest<TRequest, TResult>?>();
        }

        return execution.Ask<IWorkflowRequest<TRequest, TResult>?>(receive, value => value is null ? null : Create(value));

        ReceivedRequest<TRequest, TResult> Create(RawJson value)
        {
            var request = new ReceivedRequest<TRequest, TResult>(
                execution, receive.Name, receive.Request, CreateReader<TRequest>(receive.Name)(value));
            if (outer is not null && Definition.Safeguards.IsOn(Safeguard.OpenRequestsAreRefused))
            {
                (_requests ??= []).Add(request);
            }

            return request;
        }
    }

    public void SetView<TView>(TView view)
        where TView : class
    {
        execution.Scheduler.ThrowIfNotOnTurnThread("The view was set");
        if (typeof(TView) != Definition.Shape.View || view is null)
        {
            var (contract, type) = (TypeNames.Of(Definition.Shape.Contract), TypeNames.Of(Definition.Shape.View ?? typeof(TView)));
            var remedy = Definition.Shape.View is null
                ? $"{contract} has no view. Let it extend IWorkflowView<{type}>"
                : $"the view must be a {type}, and not null. For a derived type, call SetView<{type}>";
            Fail("invalid-operation", $"SetView has failed: {remedy}.");
            return;
        }

        try
        {
            execution.Output.SetView(Values.WriteChecked(view, "The view of", Definition.Service, WorkflowLimits.MaxViewBytes));
        }
        catch (WorkflowFaultException fault)
        {
            execution.Scheduler.Fail(fault);
        }
    }

    public IWorkflowTarget<T> To<T>(string key)
        where T : class => new WorkflowTarget<T>(this, execution, MeshRef<T>.DefaultService, _ => key);

    IWorkflowTarget<T> IWorkflowContext.To<T>(MeshRef<T> reference)
    {
        var key = reference.Key;
        return new WorkflowTarget<T>(this, execution, reference.Service, _ => key);
    }

    /// <remarks>
    /// The child's key is a stored format. It contains the instance's ID, so that a restarted key does not find its predecessor's children.
    /// </remarks>
    public IWorkflowTarget<T> NewChild<T>()
        where T : class =>
            new WorkflowTarget<T>(this, execution, MeshRef<T>.DefaultService, name => $"{Key}/{name}/{execution.InstanceId[..8]}");

    public void Publish<T>(string name, T value, string? topicKey = null)
        where T : notnull
    {
        if (Claim(name) is not { } fullName)
        {
            return;
        }

        TurnEvent published;
        try
        {
            var (to, json) = EventCheck.Serialize(topicKey ?? Key, value, Values.Json, Definition.MaxPayloadBytes);
            published = new(to, json);
        }
        catch (Exception exception) // converters may throw anything
        {
            Fail("invalid-operation", $"'{fullName}' cannot be published.", exception);
            return;
        }

        var operation = new Operation(fullName, WorkflowOperationKind.Publish, CancellationToken.None) { Target = published.To.ToString() };
        var call = new StoredCall(TopicMessage.Publish, new TopicMessage { Value = published.Json }.ToJson());
        execution.Send(operation, published.To.ToDurable(), call, published);
    }

    public bool IsChanged(string name) => IsUsable(name) && UseMark(name);

    /// <summary>
    /// Returns whether the history has the mark of a change. A method that is not replaying adds the mark. The answer for a name never
    /// changes within this context.
    /// </summary>
    /// <param name="name">The name of the mark. Mesh's own marks start with a dollar sign.</param>
    public bool UseMark(string name)
    {
        if (!(_changes ??= []).TryGetValue(name, out var isChanged))
        {
            var entry = new HistoryEntry(prefix + name, WorkflowOperationKind.Change, Now);
            var isRecorded = execution.Recorded.TryUse(entry.Id);
            _changes[name] = isChanged = isRecorded || !execution.IsReplaying;
            Remember(entry.Id);
            if (isChanged && !isRecorded)
            {
                execution.History.Append(entry);
            }
        }

        return isChanged;
    }

    public Task<TState> LoopAsync<TState>(
        string name, TState state, Func<TState, bool> condition, Func<IWorkflowContext, TState, Task<TState>> body) =>
        Claim(name) is { } fullName && IsStorable<TState>("The state of", fullName)
            ? new WorkflowLoop<TState>(execution, fullName, round => new(execution, this, round)).RunAsync(state, condition, body)
            : Never<TState>();

    public Task<RaceWinner> RaceAsync(IEnumerable<Func<CancellationToken, Task>> contenders, CancellationToken cancellationToken = default)
    {
        if (!IsUsable(nameof(RaceAsync)))
        {
            return Never<RaceWinner>();
        }

        Func<CancellationToken, Task>[] code = [.. contenders];
        if (code.Length == 0)
        {
            Fail("invalid-operation", "RaceAsync has no contenders, so it would never end. Pass at least one contender.");
            return Never<RaceWinner>();
        }

        return new WorkflowRace(execution, this, keepsResults: contenders is RaceContenders).Begin(code, cancellationToken);
    }

    /// <summary>Returns a task for an operation that has failed the turn.</summary>
    public static Task<T> Never<T>() => new TaskCompletionSource<T>().Task;

    /// <summary>Reserves a name, and returns it with the prefixes of loops. Returns null if that fails the turn.</summary>
    public string? Claim(string name)
    {
        if (!IsUsable(name))
        {
            return null;
        }

        var fullName = prefix + name;
        if (++execution.OperationsWithoutWait > WorkflowLimits.MaxOperationsWithoutWait)
        {
            Fail(
                "limit-exceeded",
                $"The workflow has asked for {WorkflowLimits.MaxOperationsWithoutWait} operations without waiting, the last of which is "
                + $"'{fullName}'. If a loop retries after any exception, let OperationCanceledException end it.");
            return null;
        }

        if (_ids.Contains(fullName) && Definition.Safeguards.IsOn(Safeguard.UniqueOperationNames))
        {
            Fail(
                "duplicate-name",
                $"The name '{fullName}' is used twice. Give each operation its own name, for example by appending an ID, or repeat it "
                + "with LoopAsync.");
            return null;
        }

        Remember(fullName);
        Contender.Current?.OnNamed(name);
        return fullName;
    }

    /// <summary>Ends a round, and returns the IDs of the entries that it may have added.</summary>
    public IReadOnlyCollection<string> End()
    {
        _hasEnded = true;
        _requests?.ForEach(request => request.OnRoundEnded());
        for (var context = outer; context is not null; context = context.Outer)
        {
            context._ids.ExceptWith(_ids);
        }

        return _ids;
    }

    public Func<RawJson?, T> CreateReader<T>(string name) => value => Values.ReadChecked<T>(value, "The recorded result of", name);

    public void Fail(string code, string message, Exception? cause = null) => execution.Scheduler.Fail(new(code, message, cause));

    private static TimeSpan? ToLimit(TimeSpan duration) => duration == Timeout.InfiniteTimeSpan ? null : duration;

    private void Remember(string id)
    {
        for (var context = this; context is not null; context = context.Outer)
        {
            context._ids.Add(id);
        }
    }

    /// <exception cref="WorkflowFaultException">
    /// The caller is not the workflow's method, and therefore cannot be stopped by a task.
    /// </exception>
    private bool IsUsable(string name)
    {
        if (!execution.Scheduler.IsOnTurnThread)
        {
            execution.Scheduler.ThrowIfNotOnTurnThread($"'{name}' was begun");
        }

        var error = _hasEnded
            ? $"'{name}' uses the context of a round that has ended. Await all work of a round before the round returns."
            : OperationNames.Validate(prefix, name);
        if (error is not null)
        {
            Fail("invalid-operation", error);
        }

        return !execution.Scheduler.HasFault;
    }

    private bool IsStorable<T>(string what, string name)
    {
        if (Values.ValidateType(typeof(T)) is { } error)
        {
            Fail("unwritable-value", $"{what} '{name}' cannot be stored: {error}");
        }

        return !execution.Scheduler.HasFault;
    }

    private T Copy<T>(string name, T body)
        where T : Delegate =>
            execution.Recorded.Find(name) is null && Definition.Safeguards.IsOn(Safeguard.StepsGetCopies) ? Closures.Copy(body) : body;

    private Task<T> Step<T>(
        string name, Func<StepContext, Task<RawJson?>> body, StepOptions? options, Func<RawJson?, T>? read, CancellationToken token)
    {
        if (options?.Validate() is { } error)
        {
            Fail("invalid-operation", $"The options of '{name}' are invalid: {error}.");
            return Never<T>();
        }

        var operation = new Operation(name, WorkflowOperationKind.Step, token)
        {
            Step = new(body, options ?? StepOptions.Default),
            CanCatchUp = read is null,
        };
        return execution.Ask(operation, read ?? (static _ => default!));
    }

    private Task<T> Receive<T>(string name, TimeSpan? timeout, CancellationToken token) =>
        CreateReceive(name, typeof(T), result: null, timeout, token) is { } receive
            ? execution.Ask(receive, CreateReader<T>(receive.Name))
            : Never<T>();

    /// <summary>Returns null if the contract has no such signal or request, which fails the turn.</summary>
    private Operation? CreateReceive(string name, Type value, Type? result, TimeSpan? timeout, CancellationToken token)
    {
        if (Claim(name) is not { } fullName)
        {
            return null;
        }

        var (signal, declared) = (Definition.FindSignal(value), Definition.FindRequestResult(value));
        if (signal is not null && declared == result)
        {
            return new(fullName, WorkflowOperationKind.Receive, token) { Target = signal, Duration = timeout };
        }

        var (contract, type) = (TypeNames.Of(Definition.Shape.Contract), TypeNames.Of(value));
        var remedy = (signal, declared) switch
        {
            (null, _) => $"no method of {contract} takes that type. Add a {(result is null ? "signal" : "request")} method for it",
            (_, null) => $"'{signal}' has no result. Use ReceiveAsync<{type}>",
            _ => $"'{signal}' has a result. Use ReceiveRequestAsync<{type}, {TypeNames.Of(declared!)}>",
        };
        Fail("invalid-operation", $"'{fullName}' waits for {type}, but {remedy}.");
        return null;
    }
}
