using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using Mesh.Contracts;
using Mesh.Keys;

namespace Mesh.Workflows;

/// <summary>The typed service whose keys are the instances of a workflow. A generated subclass adds the signals of the contract.</summary>
internal class WorkflowService<TContract, TInput, TResult, TState> : IWorkflow<TInput, TResult>, IWorkflowControl<TInput>, IWorkflowSystem
    where TContract : class
    where TState : InstanceState, new()
{
    private static readonly InstanceDisplay ForOperators = new(showsCauses: true);

    private readonly WorkflowEngine _engine;
    private readonly string _key;
    private readonly InstanceStore _store;

    public WorkflowService(
        MeshKey key,
        IState<TState> state,
        [MeshCollection(HistoryEntry.Collection)] IStateMap<long, RawJson> history,
        [MeshCollection(OpenRequest.Collection)] IStateMap<string, RawJson> answers,
        WorkflowCommit commit,
        ILocal<Execution> execution,
        WorkflowEngine<TContract> engine)
    {
        (_engine, _key) = (engine.Value, key.Value);
        var cell = new InstanceCell<TState>(state, Definition.Service, _key);
        _store = new(_engine, _key, cell, history, new(_engine, answers, commit), commit, execution);
    }

    protected WorkflowDefinition Definition => _engine.Definition;

    protected Instance Instance => _store.Instance;

    private static InstanceDisplay ForCallers => new(ThrownText.IsWhole);

    private InstanceLife Life => new(_engine, _key, _store);

    private InstanceInbox Inbox => new(_engine, _key, _store);

    private InstanceRequests Requests => new(_engine, _key, _store);

    public ValueTask StartAsync(TInput input) => Life.StartAsync(input);

    public ValueTask CancelAsync() => Life.CancelForCallerAsync();

    public ValueTask<WorkflowStatus<TResult>> GetStatusAsync() => new(ShowToCaller(Instance));

    public async ValueTask<WorkflowStatus<TResult>> WaitAsync(CancellationToken cancellationToken = default) =>
        ShowToCaller(
            (Instance.IsActive ? await _engine.Ends.WaitAsync(Instance.Id, cancellationToken).ConfigureAwait(false) : null) ?? Instance);

    public ValueTask<IReadOnlyList<WorkflowEvent>> GetHistoryAsync(long after = 0, int limit = 100) =>
        ForCallers.ReadHistoryAsync(_store.Instance, _store.History, after, limit);

    /// <summary>The body of each signal method.</summary>
    /// <param name="value">The signal.</param>
    /// <param name="starts">Whether the method has <see cref="StartsInstanceAttribute"/>, which the other parameters belong to.</param>
    /// <param name="input">The input.</param>
    /// <param name="restart">The attribute's setting.</param>
    public ValueTask SignalAsync<T>(T value, bool starts, TInput input, WorkflowRestart restart) =>
        Inbox.AddSignalAsync(CreateDelivery(value, starts, input, restart));

    /// <summary>The body of each request method.</summary>
    /// <inheritdoc cref="SignalAsync" path="/param"/>
    public async ValueTask<TAnswer> AskAsync<T, TAnswer>(T value, bool starts, TInput input, WorkflowRestart restart)
    {
        var request = CreateDelivery(value, starts, input, restart);
        if (RelayedCall.Current is { } call)
        {
            var answer = await _engine.Relay.AskAsync(call, request).ConfigureAwait(false);
            return Definition.Values.ReadChecked<TAnswer>(answer, "The answer to", request.Method);
        }

        await Inbox.AddMessageAsync(request).ConfigureAwait(false);
        return default!; // nobody gets the result of a message whose answer is deferred
    }

    /// <inheritdoc cref="SignalAsync"/>
    public Task SignalAsTask<T>(T value, bool starts, TInput input, WorkflowRestart restart) =>
        SignalAsync(value, starts, input, restart).AsTask();

    /// <inheritdoc cref="AskAsync"/>
    public Task<TAnswer> AskAsTask<T, TAnswer>(T value, bool starts, TInput input, WorkflowRestart restart) =>
        AskAsync<T, TAnswer>(value, starts, input, restart).AsTask();

    ValueTask IWorkflowControl<TInput>.StartAsync(TInput input, WorkflowStartOptions options) => Life.StartAsync(input, options);

    async ValueTask IWorkflowControl<TInput>.RetryAsync() => await Life.RetryAsync().ConfigureAwait(false);

    ValueTask IWorkflowControl<TInput>.TerminateAsync(string? reason) => Life.TerminateForCallerAsync(reason);

    ValueTask IWorkflowControl<TInput>.DeleteAsync() => ((IWorkflowSystem)this).DeleteAsync();

    ValueTask IWorkflowSystem.WakeAsync() => Life.WakeAsync();

    ValueTask IWorkflowSystem.RemindAsync()
    {
        _store.Remind();
        return default;
    }

    ValueTask IWorkflowSystem.PrepareAsync() => _store.PrepareAsync();

    async ValueTask<RawJson> IWorkflowSystem.ReportAsync(RawJson reports) =>
        RawJson.FromRecord(await Requests.ReportAsync(reports.ToRecord<StepReports>()).ConfigureAwait(false));

    ValueTask IWorkflowSystem.AnswerAsync(string id, string? value, string? code, string? message, string? details) =>
        Requests.AnswerAsync(
            id, RawJson.FromText(value), code is null ? null : StoredError.Create(code, message ?? code).WithDetails(details));

    ValueTask IWorkflowSystem.WatchAsync(RawJson parent)
    {
        Requests.Watch(parent.ToRecord<ReplyAddress>(), parent.ToRecord<ChildWatch>());
        return default;
    }

    ValueTask IWorkflowSystem.WithdrawAsync(string id) => Life.WithdrawAsync(id);

    ValueTask IWorkflowSystem.AwaitEndAsync(RawJson waiter)
    {
        Requests.AddWaiter(waiter.ToRecord<EndWaiter>());
        return default;
    }

    ValueTask IWorkflowSystem.StopAwaitingAsync(RawJson waiter)
    {
        Requests.RemoveWaiter(waiter.ToRecord<EndWaiter>());
        return default;
    }

    ValueTask<RawJson> IWorkflowSystem.CheckpointAsync(RawJson checkpoint) =>
        new(RawJson.FromRecord(Requests.Checkpoint(checkpoint.ToRecord<StepCheckpoint>())));

    ValueTask IWorkflowSystem.GrantAsync(RawJson grant) => Requests.GrantAsync(grant.ToRecord<SlotGrant>());

    ValueTask IWorkflowSystem.AskAgainAsync(RawJson ticket)
    {
        Requests.AskAgain(ticket.ToRecord<SlotTicket>());
        return default;
    }

    async ValueTask<RawJson> IWorkflowSystem.RequestAsync(RawJson request) =>
        RawJson.FromRecord(await Inbox.AddCallAsync(request.ToRecord<SignalDelivery>()).ConfigureAwait(false));

    async ValueTask<RawJson> IWorkflowSystem.AwaitAnswerAsync(string id, CancellationToken cancellationToken) =>
        RawJson.FromRecord(new RequestReceipt(id, await _store.Answers.WaitAsync(Instance, id, cancellationToken).ConfigureAwait(false)));

    async ValueTask<WorkflowStatus<JsonElement?>> IWorkflowSystem.RetryAsync() =>
        ShowToOperator(await Life.RetryAsync().ConfigureAwait(false));

    async ValueTask<WorkflowStatus<JsonElement?>> IWorkflowSystem.RetryStepsAsync() =>
        ShowToOperator(await Life.RetryStepsAsync().ConfigureAwait(false));

    ValueTask<bool> IWorkflowSystem.CanRetryAsync() => Life.CanRetryAsync();

    ValueTask<bool> IWorkflowSystem.EndSleepAsync(string run) => Life.EndSleepAsync(run);

    ValueTask<bool> IWorkflowSystem.DiscardAsync(string run, string state) => Life.DiscardAsync(run, state);

    ValueTask IWorkflowSystem.DeleteAsync() => Life.DeleteAsync();

    async ValueTask<WorkflowStatus<JsonElement?>> IWorkflowSystem.CancelAsync() =>
        ShowToOperator(await Life.CancelForSystemAsync().ConfigureAwait(false));

    async ValueTask<WorkflowStatus<JsonElement?>> IWorkflowSystem.ResumeAsync() =>
        ShowToOperator(await Life.ResumeAsync().ConfigureAwait(false));

    async ValueTask<WorkflowStatus<JsonElement?>> IWorkflowSystem.TerminateAsync(string? reason) =>
        ShowToOperator(await Life.TerminateForOperatorAsync(reason).ConfigureAwait(false));

    ValueTask<WorkflowStatus<JsonElement?>> IWorkflowSystem.StatusAsync() => new(ShowToOperator(Instance));

    ValueTask<IReadOnlyList<WorkflowEvent>> IWorkflowSystem.HistoryAsync(long after, int limit) =>
        ForOperators.ReadHistoryAsync(_store.Instance, _store.History, after, limit);

    private static WorkflowStatus<JsonElement?> ShowToOperator(Instance instance) =>
        ForOperators.CreateStatus(instance, result => result?.ToElement());

    private WorkflowStatus<TResult> ShowToCaller(Instance instance) => ForCallers.CreateStatus(instance, ReadResult);

    /// <summary>An earlier build may have stored the result, with members that the type has since renamed.</summary>
    private TResult ReadResult(RawJson? result) =>
        Definition.Values.ReadChecked<TResult>(result, "The stored result of", Definition.Service);

    private SignalDelivery CreateDelivery<T>(T value, bool starts, TInput input, WorkflowRestart restart) =>
        new(Definition.FindSignal(typeof(T))!, Definition.Values.WriteArgument(value, "signal"))
        {
            Input = starts ? Definition.Values.WriteArgument(input, "input") : null,
            Restart = restart,
        };
}

/// <summary>The service of a workflow that has a view.</summary>
[SuppressMessage("Performance", "CA1852", Justification = "A class derives from it at run time.")]
internal class WorkflowServiceWithView<TContract, TInput, TResult, TView>(
    MeshKey key,
    IState<WorkflowState<TView>> state,
    [MeshCollection(HistoryEntry.Collection)] IStateMap<long, RawJson> history,
    [MeshCollection(OpenRequest.Collection)] IStateMap<string, RawJson> answers,
    WorkflowCommit commit,
    ILocal<Execution> execution,
    WorkflowEngine<TContract> engine)
    : WorkflowService<TContract, TInput, TResult, WorkflowState<TView>>(key, state, history, answers, commit, execution, engine),
        IWorkflowView<TView>
    where TContract : class
    where TView : class
{
    ValueTask<TView?> IWorkflowView<TView>.GetViewAsync() =>
        new(Instance.View is { } view ? Definition.Values.ReadChecked<TView>(view, "The stored view of", Definition.Service) : null);
}
