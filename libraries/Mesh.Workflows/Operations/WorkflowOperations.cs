using System.Runtime.InteropServices;
using System.Text.Json;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Telemetry;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <inheritdoc/>
internal sealed class WorkflowOperations(
    IEnumerable<WorkflowEngine> engines, NodeLimits limits, MeshClient client, QueryDispatcher queries, KeySettings settings,
    NodeContext node)
    : IWorkflowOperations
{
    /// <summary>The maximum number of pages that one search for retried steps reads.</summary>
    private const int MaxSearchedPages = 20;

    private const int SearchPageSize = 500;

    private readonly SortedDictionary<string, WorkflowEngine> _engines = new(engines.ToDictionary(engine => engine.Definition.Service), StringComparer.Ordinal);

    public IReadOnlyList<string> Services => [.. _engines.Keys];

    public IReadOnlyList<string> Limits => [.. limits.Settings.Keys.Order(StringComparer.Ordinal)];

    public int ActiveSteps => _engines.Values.Sum(engine => engine.Steps.Active);

    public async Task<MeshQueryPage<WorkflowInfo>> ListAsync(
        string service, WorkflowPhase? phase, string? keyPrefix, int limit, string? continuationToken, CancellationToken cancellationToken)
    {
        var query = CreateQuery(service).OrderByDescending(info => info.StartedAt);
        query = phase is { } wanted ? query.Where(info => info.Phase == wanted) : query;
        query = string.IsNullOrEmpty(keyPrefix) ? query : query.WithKeyPrefix(keyPrefix);
        return await query.GetPageAsync(limit, continuationToken, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Lists the instances in a phase by key. That is the order of the index, so a page reads no other instances.</summary>
    public async Task<MeshQueryPage<WorkflowInfo>> ListByKeyAsync(
        string service, WorkflowPhase phase, string? keyPrefix, int limit, string? continuationToken, CancellationToken cancellationToken)
    {
        var query = CreateQuery(service).Where(info => info.Phase == phase);
        query = keyPrefix is null ? query : query.WithKeyPrefix(keyPrefix);
        return await query.GetPageAsync(limit, continuationToken, cancellationToken).ConfigureAwait(false);
    }

    public async Task<MeshQueryPage<WorkflowInfo>> ListRetryingAsync(
        string service, string? keyPrefix, int limit, string? continuationToken, CancellationToken cancellationToken)
    {
        var found = new List<KeyValuePair<string, WorkflowInfo>>();
        for (var (pages, size) = (0, SearchPageSize); pages < MaxSearchedPages && found.Count < limit; pages++)
        {
            var page = await ListAsync(service, WorkflowPhase.Running, keyPrefix, size, continuationToken, cancellationToken)
                .ConfigureAwait(false);
            var retrying = page.Items.Index().Where(item => item.Item.Value.Reason is not null).ToArray();
            if (retrying.Length > limit - found.Count)
            {
                size = retrying[limit - found.Count].Index; // a token marks only the end of a page, so this page is read again, but shorter
                continue;
            }

            found.AddRange(retrying.Select(item => item.Item));
            continuationToken = page.ContinuationToken;
            if (continuationToken is null)
            {
                break;
            }
        }

        return new(found, continuationToken);
    }

    public async Task<long> CountAsync(string service, WorkflowPhase phase, CancellationToken cancellationToken) =>
        await CreateQuery(service).Where(info => info.Phase == phase).CountAsync(cancellationToken).ConfigureAwait(false);

    public Task<WorkflowStatus<JsonElement?>> GetStatusAsync(string service, string key, CancellationToken cancellationToken) =>
        CallAsync<WorkflowStatus<JsonElement?>>(service, key, "$status", new { }, isReadOnly: true, cancellationToken);

    public Task<IReadOnlyList<WorkflowEvent>> GetHistoryAsync(string service, string key, long after, int limit, CancellationToken cancellationToken) =>
        CallAsync<IReadOnlyList<WorkflowEvent>>(service, key, "$history", new { after, limit }, isReadOnly: true, cancellationToken);

    public Task<WorkflowStatus<JsonElement?>> ResumeAsync(string service, string key, CancellationToken cancellationToken) =>
        CallAsync<WorkflowStatus<JsonElement?>>(service, key, "$resume", new { }, isReadOnly: false, cancellationToken);

    public async Task<(WorkflowStatus<JsonElement?> Status, bool HadEnded)> CancelAsync(
        string service, string key, CancellationToken cancellationToken)
    {
        var status = await GetStatusAsync(service, key, cancellationToken).ConfigureAwait(false);
        if (status.EndedAt is not null)
        {
            return (status, true);
        }

        status = await CallAsync<WorkflowStatus<JsonElement?>>(service, key, "$cancel", new { }, isReadOnly: false, cancellationToken)
            .ConfigureAwait(false);
        return (status, status is { EndedAt: not null, IsCancellationRequested: false }); // it can end between the two calls
    }

    public Task<WorkflowStatus<JsonElement?>> TerminateAsync(string service, string key, string? reason, CancellationToken cancellationToken) =>
        CallAsync<WorkflowStatus<JsonElement?>>(service, key, "$terminate", new { reason }, isReadOnly: false, cancellationToken);

    public Task<WorkflowStatus<JsonElement?>> RetryAsync(string service, string key, CancellationToken cancellationToken) =>
        CallAsync<WorkflowStatus<JsonElement?>>(service, key, "$retry", new { }, isReadOnly: false, cancellationToken);

    public Task<bool> CanRetryAsync(string service, string key, CancellationToken cancellationToken) =>
        CallAsync<bool>(service, key, "$canRetry", new { }, isReadOnly: false, cancellationToken);

    /// <inheritdoc cref="IWorkflowSystem.RetryStepsAsync"/>
    public Task<WorkflowStatus<JsonElement?>> RetryStepsAsync(string service, string key, CancellationToken cancellationToken) =>
        CallAsync<WorkflowStatus<JsonElement?>>(service, key, "$retrySteps", new { }, isReadOnly: false, cancellationToken);

    /// <summary>Deletes an instance that has ended. Returns its last status.</summary>
    public async Task<WorkflowStatus<JsonElement?>> DeleteAsync(string service, string key, CancellationToken cancellationToken)
    {
        var status = await GetStatusAsync(service, key, cancellationToken).ConfigureAwait(false);
        if (status.Phase != WorkflowPhase.NotStarted)
        {
            await SendAsync(service, key, "$delete", [], isReadOnly: false, cancellationToken).ConfigureAwait(false);
        }

        return status;
    }

    /// <inheritdoc cref="IWorkflowSystem.EndSleepAsync"/>
    public Task<bool> EndSleepAsync(BackgroundItem item, CancellationToken cancellationToken) =>
        CallAsync<bool>(item.Service, item.Key, "$endSleep", new { run = item.Run }, isReadOnly: false, cancellationToken);

    /// <summary>Deletes an instance, which is terminated first if it has not ended. Returns false if the instance has left its state.</summary>
    public async Task<bool> DiscardAsync(BackgroundItem item, CancellationToken cancellationToken)
    {
        var isNew = item is { State: BackgroundState.Queued, HasBegun: false };
        var found = new { run = item.Run, state = isNew ? InstanceStates.NotBegun : $"{item.State}" };
        if (!await CallAsync<bool>(item.Service, item.Key, "$discard", found, isReadOnly: false, cancellationToken).ConfigureAwait(false))
        {
            return false;
        }

        if (item.State != BackgroundState.Failed || item.IsBlocked)
        {
            await CallAsync<bool>(item.Service, item.Key, "$discard", found with { state = "" }, isReadOnly: false, cancellationToken)
                .ConfigureAwait(false);
        }

        return true;
    }

    public async Task<LimitStatus> GetLimitAsync(string name, int count, CancellationToken cancellationToken)
    {
        if (!limits.Settings.ContainsKey(name))
        {
            throw MeshException.Refused(
                "unknown-limit",
                $"{node.Name} has no limit '{name}'. Its limits: {string.Join(", ", Limits.DefaultIfEmpty("none"))}.");
        }

        var reply = await SendAsync(
            LimitCalls.Service, name, "$status", RawJson.ToArguments("count", count), isReadOnly: true, cancellationToken)
            .ConfigureAwait(false);
        return RawJson.FromUtf8(reply.Span).ToRecord<LimitStatus>();
    }

    /// <summary>Starts an instance. The call passes through the application's filters.</summary>
    public Task StartAsync(string service, string key, JsonElement input, CancellationToken cancellationToken) =>
        SendValueAsync(service, key, Find(service).Definition.Contract.Find("start")!, input, cancellationToken);

    /// <summary>Sends a signal. The call passes through the application's filters.</summary>
    public Task SignalAsync(string service, string key, string method, JsonElement value, CancellationToken cancellationToken)
    {
        var definition = Find(service).Definition;
        var signals = definition.Contract.Methods
            .Where(known => known is { Parameters.Length: 1, ResultType: null } && definition.FindSignalOfMethod(known.Name) is not null)
            .ToArray();
        if (definition.Contract.Find(method) is not { } found || !signals.Contains(found))
        {
            var names = signals.Select(known => known.Name).DefaultIfEmpty("none");
            throw MeshException.Refused("unknown-signal", $"The workflow '{service}' has no signal '{method}'. Its signals: {string.Join(", ", names)}.");
        }

        return SendValueAsync(service, key, found, value, cancellationToken);
    }

    private async Task SendValueAsync(string service, string key, ContractMethod method, JsonElement value, CancellationToken cancellationToken)
    {
        byte[] arguments = [.. "{\""u8, .. method.Parameters[0].EncodedName.EncodedUtf8Bytes, .. "\":"u8, .. JsonMarshal.GetRawUtf8Value(value), .. "}"u8];
        await SendAsync(service, key, method.Name, arguments, isReadOnly: false, cancellationToken).ConfigureAwait(false);
    }

    private WorkflowEngine Find(string service) => _engines.GetValueOrDefault(service) ?? throw MeshException.Refused(
        "unknown-workflow", $"{node.Name} has no workflow '{service}'. Its workflows: {string.Join(", ", Services)}.");

    private MeshQuery<WorkflowInfo> CreateQuery(string service) =>
        new(new OperatorQuerySender(Find(service).Definition.Service, queries, settings, node), new());

    private async Task<T> CallAsync<T>(string service, string key, string method, object arguments, bool isReadOnly, CancellationToken cancellationToken)
    {
        var json = Find(service).Definition.Values.Json;
        var reply = await SendAsync(service, key, method, JsonSerializer.SerializeToUtf8Bytes(arguments), isReadOnly, cancellationToken).ConfigureAwait(false);
        return JsonSerializer.Deserialize(reply.Span, json.GetTypeInfo<T>())!;
    }

    private async Task<ReadOnlyMemory<byte>> SendAsync(
        string service, string key, string method, byte[] arguments, bool isReadOnly, CancellationToken cancellationToken)
    {
        var context = method[0] == '$' ? null : OperatorContext.Value; // system methods have no filters
        var options = new RequestOptions { IsReadOnly = isReadOnly, Idempotent = true, Context = context };
        var result = await client.SendAsync(service, key, TypedCall.ToPayload(method, arguments), options, cancellationToken).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return result.IsReplied ? result.Payload : throw MeshException.Of(NameSyntax.DescribeKey(service, key), result);
    }

    private sealed class OperatorQuerySender(string service, QueryDispatcher queries, KeySettings settings, NodeContext node) : IQuerySender
    {
        private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

        public string Service => service;

        public JsonSerializerOptions Json => settings.Json;

        public async ValueTask<ReadOnlyMemory<byte>> SendAsync(QueryDocument query, CancellationToken cancellationToken)
        {
            var handler = queries.Find(service)?.Queries ?? throw CreateUnavailable($"{node.Name} is waiting for its store.");
            using var deadline = new StoreDeadline(node.RequestClock, Timeout, cancellationToken);
            try
            {
                return await handler.RunAsync(query, deadline.OrStopped).ConfigureAwait(false);
            }
            catch (Exception exception) when (exception is DatabaseException or StoreUnavailableException or StoreRefusedException)
            {
                throw CreateUnavailable($"The store could not run the query: {exception.Message}");
            }
        }

        private static MeshException CreateUnavailable(string text) => new("store-unavailable", text, Outcome.Rejected, Reason.StoreUnavailable);
    }
}
