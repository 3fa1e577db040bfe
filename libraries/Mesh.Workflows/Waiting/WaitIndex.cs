using System.Text.Json;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Telemetry;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>Reads the queues of one workflow from the store. See <see cref="WaitPlace"/>. Thread-safe.</summary>
/// <remarks>The index is read even while it is incomplete.</remarks>
/// <param name="connection">The node's store.</param>
/// <param name="node">The node's name and clock.</param>
/// <param name="findQueries">Returns the workflow's indexes; null until the store is open.</param>
internal sealed class WaitIndex(StoreConnection connection, NodeContext node, Func<ServiceQueries?> findQueries)
{
    public const int PageSize = 256;

    private const int MaxPageBytes = 1024 * 1024;

    /// <summary>After the prefix of a queue, this character follows all values of that queue.</summary>
    private const char QueueEnd = '~';

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);
    private static readonly IndexEncoding Encoding = IndexEncoding.Find(typeof(string), ContractJson.Options)!;

    public bool IsRegistered => Status is not null;

    private IndexStatus? Status => findQueries()?.Builder.Statuses.FirstOrDefault(index => index.Definition.Member == WaitPlace.Index);

    /// <summary>Returns the position before all instances that have a value.</summary>
    public static QueryPosition GetPosition(string place) => new(Encoding.Encode(place), "");

    /// <summary>Returns a page of a queue, oldest first.</summary>
    /// <exception cref="MeshException">The store is unavailable.</exception>
    public async Task<WaitPage> ReadAsync(string queue, QueryPosition? after, int limit, CancellationToken cancellationToken)
    {
        var page = await RunAsync(
            queue,
            (query, token) => connection.Store.Indexes.QueryAsync(query with { After = after }, limit, MaxPageBytes, token),
            cancellationToken).ConfigureAwait(false);
        return new([.. page!.Keys.Select(Parse).OfType<WaitingInstance>()], page.HasMore ? page.Keys[^1].Position : null);
    }

    /// <summary>Returns the oldest waiter of each limit, including limits that no node defines.</summary>
    /// <exception cref="MeshException">The store is unavailable.</exception>
    public async Task<List<OpenOperation>> ListOldestOfLimitsAsync(CancellationToken cancellationToken)
    {
        var steps = new List<OpenOperation>();
        QueryPosition? after = null;
        while (await FindFirstAsync(WaitPlace.AnyLimit, after, cancellationToken).ConfigureAwait(false) is { } instance)
        {
            steps.Add(WaitPlace.FindLimitWaiter(instance)!);
            after = GetPosition(WaitPlace.GetLimitQueue(steps[^1].Slot!.Limit) + QueueEnd);
        }

        return steps;
    }

    /// <exception cref="MeshException">The store is unavailable.</exception>
    public async Task<Instance?> FindFirstAsync(string queue, QueryPosition? after, CancellationToken cancellationToken)
    {
        var page = await ReadAsync(queue, after, limit: 1, cancellationToken).ConfigureAwait(false);
        while (page is { Waiters: [], Next: { } next })
        {
            page = await ReadAsync(queue, next, PageSize, cancellationToken).ConfigureAwait(false);
        }

        return page.Waiters is [var first, ..] ? first.Instance : null;
    }

    /// <summary>Counts a queue up to <see cref="WorkflowBacklog.MaxCount"/>.</summary>
    /// <exception cref="MeshException">The store is unavailable.</exception>
    public async Task<long> CountAsync(string queue, CancellationToken cancellationToken)
    {
        var count = await RunAsync(
            queue, (query, token) => connection.Store.Indexes.CountAsync(query, WorkflowBacklog.MaxCount, token), cancellationToken)
            .ConfigureAwait(false);
        return count!.Value;
    }

    /// <summary>Counts a range up to a limit.</summary>
    /// <exception cref="MeshException">The store is unavailable.</exception>
    public async Task<long> CountAsync(InstanceRange range, long limit, CancellationToken cancellationToken) =>
        (await RunAsync(range, (query, token) => connection.Store.Indexes.CountAsync(query, limit, token), cancellationToken)
            .ConfigureAwait(false))!.Value;

    /// <summary>Returns a page of a range as it is stored. Only a range of one value is narrowed to the keys.</summary>
    /// <exception cref="MeshException">The store is unavailable.</exception>
    public async Task<KeyPage> ScanAsync(
        InstanceRange range, TextRange keys, QueryPosition? after, int limit, CancellationToken cancellationToken) =>
        (await RunAsync(
            range,
            (query, token) => connection.Store.Indexes.QueryAsync(
                query with { After = after, Keys = range.IsQueue ? TextRange.All : keys }, limit, MaxPageBytes, token),
            cancellationToken).ConfigureAwait(false))!;

    /// <summary>Parses the state of a key. Returns null if the state is unreadable.</summary>
    public static Instance? ParseState(byte[] state)
    {
        try
        {
            return InstanceConverter.Unwrap(JsonSerializer.Deserialize<StoredInstance>(state, RawJson.Options)?.Instance ?? Instance.None);
        }
        catch (JsonException)
        {
            return null; // the index builder and each call to the key report unreadable state
        }
    }

    /// <summary>Returns whether the index knows all instances.</summary>
    /// <exception cref="MeshException">The store is unavailable.</exception>
    public Task<bool> IsCompleteAsync(CancellationToken cancellationToken) => RunAsync(
        WaitPlace.Worker,
        async (query, token) =>
            await connection.Store.Indexes.CountAsync(query with { AllowsIncomplete = false }, 1, token).ConfigureAwait(false) is not null,
        cancellationToken);

    /// <summary>
    /// Parses an instance. Returns null if the state is unreadable, or if a node without the index has changed the state since.
    /// </summary>
    private static WaitingInstance? Parse(FoundKey found) =>
        ParseState(found.State) is { } instance && Encoding.Encode(WaitPlace.Find(instance)).AsSpan().SequenceEqual(found.Position.Value)
            ? new(found.Position.Key, instance)
            : null;

    private static IndexRange? FindFailed(ServiceQueries queries)
    {
        var phase = queries.Indexes.Find("phase")!;
        return queries.FindIndex(phase) is { } index
            ? IndexRange.FromValues(index.Id, [phase.Encoding.Encode(WorkflowPhase.Failed)])
            : null;
    }

    private static MeshException CreateUnavailable(string why) =>
        new("store-unavailable", $"Cannot read the waiting instances: {why}", Outcome.Rejected, Reason.StoreUnavailable);

    private Task<T> RunAsync<T>(string queue, Func<KeyQuery, CancellationToken, Task<T>> read, CancellationToken cancellationToken) =>
        RunAsync(new InstanceRange(queue, IsQueue: true), read, cancellationToken);

    private async Task<T> RunAsync<T>(
        InstanceRange wanted, Func<KeyQuery, CancellationToken, Task<T>> read, CancellationToken cancellationToken)
    {
        var queries = findQueries() ?? throw CreateUnavailable($"{node.Name} is waiting for its store.");
        using var deadline = new StoreDeadline(node.RequestClock, Timeout, cancellationToken);
        if (!IsRegistered)
        {
            await queries.Builder.StepAsync().WaitAsync(deadline.OrStopped).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        var id = Status?.Id ?? throw CreateUnavailable("their index is not registered yet.");
        var range = wanted switch
        {
            { Place: null } => FindFailed(queries) ?? throw CreateUnavailable("their index is not registered yet."),
            { IsQueue: true } => new IndexRange(id, Encoding.Encode(wanted.Place), Encoding.Encode(wanted.Place + QueueEnd)),
            _ => IndexRange.FromValues(id, [Encoding.Encode(wanted.Place)]),
        };
        var query = new KeyQuery(queries.Service, TextRange.All, [range]) { SortIndex = range.Index, AllowsIncomplete = true };
        try
        {
            return await read(query, deadline.OrStopped).ConfigureAwait(false) ?? throw CreateUnavailable("their index was dropped.");
        }
        catch (Exception exception) when (exception is DatabaseException or StoreUnavailableException or StoreRefusedException)
        {
            throw CreateUnavailable(exception.Message);
        }
    }

    /// <summary>The member of <see cref="InstanceState"/> that does not depend on the application's JSON options.</summary>
    internal sealed record StoredInstance(Instance? Instance);
}

/// <summary>A page of a queue, and the position after which the next page begins; null after the last page.</summary>
internal sealed record WaitPage(IReadOnlyList<WaitingInstance> Waiters, QueryPosition? Next);

/// <summary>An instance as a queue has returned it.</summary>
internal sealed record WaitingInstance(string Key, Instance Instance);

/// <summary>The instances that have a <see cref="WaitPlace"/>.</summary>
/// <param name="Place">The value; null for all instances in the phase <see cref="WorkflowPhase.Failed"/>, with or without one.</param>
/// <param name="IsQueue">Whether the value is the prefix of a queue.</param>
internal sealed record InstanceRange(string? Place, bool IsQueue = false);
