using Mesh.Storage.Groups;
using Mesh.Storage.Queries;

namespace Mesh.Storage;

/// <summary>Runs the queries of a store. A call waits for an unreachable store until its token is cancelled. Thread-safe.</summary>
/// <remarks>Queries have their own small queue, so that slow queries delay no request.</remarks>
/// <exception cref="StoreUnavailableException">From every method: the store could not be reached in time, or too many calls wait.</exception>
/// <exception cref="StoreRefusedException">From every method: the query took too long.</exception>
internal sealed class IndexStore(IStateDatabase database, StoreOptions options)
{
    private const int MaxWaiting = 256;

    private readonly ReadQueue _queries = new(places: 2, options with { MaxWaiting = MaxWaiting });

    /// <inheritdoc cref="ReadQueue.IsBusy"/>
    public bool IsBusy => _queries.IsBusy;

    /// <summary>The tables, for background work. Their methods neither wait nor retry.</summary>
    public IIndexTables Tables => database.Indexes;

    /// <inheritdoc cref="IIndexTables.ListAsync"/>
    public Task<IReadOnlyList<IndexStatus>> ListAsync(string? service, CancellationToken cancellationToken) =>
        _queries.RunAsync(() => Tables.ListAsync(service), cancellationToken);

    /// <inheritdoc cref="IIndexTables.QueryAsync"/>
    public Task<KeyPage?> QueryAsync(KeyQuery query, int limit, int maxBytes, CancellationToken cancellationToken) => _queries.RunAsync(
        async () => await Tables.QueryAsync(await PlanAsync(query, limit + 1).ConfigureAwait(false), limit, maxBytes).ConfigureAwait(false),
        cancellationToken);

    /// <summary>Counts a query's result; returns null if one of its indexes is not complete.</summary>
    public Task<long?> CountAsync(KeyQuery query, CancellationToken cancellationToken) =>
        CountAsync(query, long.MaxValue, cancellationToken);

    /// <inheritdoc cref="IIndexTables.CountAsync"/>
    public Task<long?> CountAsync(KeyQuery query, long limit, CancellationToken cancellationToken)
    {
        // A count has no order, so its default source can be any condition.
        var first = query.Conditions.OrderByDescending(condition => condition.IsSingleValue).FirstOrDefault();
        var unordered = query with { SortIndex = first?.Index, After = null };
        return _queries.RunAsync(
            async () => await Tables.CountAsync(await PlanAsync(unordered).ConfigureAwait(false), limit).ConfigureAwait(false),
            cancellationToken);
    }

    private Task<QueryPlan> PlanAsync(KeyQuery query, int? pageSize = null) => QueryPlanner.ChooseAsync(query, pageSize, Tables.CountAsync);
}
