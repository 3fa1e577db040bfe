using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>The typed service whose keys are the instances of a workflow. A generated subclass adds the signals of the contract.</summary>
[SuppressMessage("Performance", "CA1852", Justification = "A class derives from it at run time.")]
internal class WorkflowService<TContract, TInput, TResult> : IWorkflow<TInput, TResult>, IWorkflowSystem
    where TContract : class
{
    private static readonly InstanceView OperatorView = new(showsCauses: true);

    private readonly WorkflowEngine _engine;
    private readonly InstanceStore _store;
    private readonly InstanceRequests _requests;

    public WorkflowService(
        MeshKey key,
        IState<WorkflowState> state,
        [MeshCollection(HistoryEntry.Collection)] IStateMap<long, RawJson> history,
        WorkflowCommit commit,
        ILocal<Execution> execution,
        WorkflowEngine<TContract> engine)
    {
        _engine = engine.Value;
        _store = new(_engine, key.Value, state, history, commit, execution);
        _requests = new(_engine, key.Value, _store);
    }

    private static InstanceView CallerView => new(ThrownText.IsWhole);

    public ValueTask StartAsync(TInput input) => _requests.StartAsync(input);

    public async ValueTask CancelAsync() => await _requests.CancelAsync(mustExist: true).ConfigureAwait(false);

    public ValueTask<WorkflowStatus<TResult>> GetStatusAsync() => new(ShowToCaller(_store.Instance));

    public async ValueTask<WorkflowStatus<TResult>> WaitAsync(CancellationToken cancellationToken = default) => ShowToCaller(
        _store.Instance.IsActive
            ? await _engine.Waiters.WaitAsync(_store.Instance, cancellationToken).ConfigureAwait(false)
            : _store.Instance);

    public ValueTask<IReadOnlyList<WorkflowEvent>> GetHistoryAsync(long after = 0, int limit = 100) =>
        CallerView.ReadHistoryAsync(_store.History, after, limit);

    /// <summary>The body of each signal method that returns <see cref="ValueTask"/>.</summary>
    public ValueTask SignalAsync<T>(T value) => _requests.SignalAsync(value);

    /// <summary>The body of each signal method that returns <see cref="Task"/>.</summary>
    public Task SignalAsTask<T>(T value) => _requests.SignalAsync(value).AsTask();

    ValueTask IWorkflowSystem.WakeAsync() => _requests.WakeAsync();

    async ValueTask<RawJson> IWorkflowSystem.ReportAsync(RawJson reports) =>
        RawJson.FromRecord(await _requests.ReportAsync(reports.ToRecord<StepReports>()).ConfigureAwait(false));

    ValueTask IWorkflowSystem.AnswerAsync(string id, string? value, string? code, string? message, string? details) =>
        _requests.AnswerAsync(
            id, RawJson.FromText(value), code is null ? null : StoredError.Create(code, message ?? code).WithDetails(details));

    ValueTask IWorkflowSystem.WatchAsync(RawJson parent)
    {
        _requests.Watch(parent.ToRecord<ReplyAddress>(), parent.ToRecord<ChildWatch>());
        return default;
    }

    async ValueTask<WorkflowStatus<JsonElement?>> IWorkflowSystem.CancelAsync() =>
        ShowToOperator(await _requests.CancelAsync(mustExist: false).ConfigureAwait(false));

    async ValueTask<WorkflowStatus<JsonElement?>> IWorkflowSystem.ResumeAsync() =>
        ShowToOperator(await _requests.ResumeAsync().ConfigureAwait(false));

    ValueTask<WorkflowStatus<JsonElement?>> IWorkflowSystem.TerminateAsync(string? reason) =>
        new(ShowToOperator(_requests.Terminate(reason)));

    ValueTask<WorkflowStatus<JsonElement?>> IWorkflowSystem.StatusAsync() => new(ShowToOperator(_store.Instance));

    ValueTask<IReadOnlyList<WorkflowEvent>> IWorkflowSystem.HistoryAsync(long after, int limit) =>
        OperatorView.ReadHistoryAsync(_store.History, after, limit);

    private static WorkflowStatus<JsonElement?> ShowToOperator(Instance instance) =>
        OperatorView.CreateStatus(instance, result => result?.ToElement());

    private WorkflowStatus<TResult> ShowToCaller(Instance instance) => CallerView.CreateStatus(instance, ReadResult);

    /// <summary>An earlier build may have stored the result, with members that the type has since renamed.</summary>
    private TResult ReadResult(RawJson? result) =>
        _engine.Definition.Values.ReadChecked<TResult>(result, "The stored result of", _engine.Definition.Service);
}
