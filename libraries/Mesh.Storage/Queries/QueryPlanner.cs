namespace Mesh.Storage.Queries;

/// <summary>Chooses the rows that a database reads for a query.</summary>
/// <remarks>
/// A source in the order of the result needs no sorting, but may have many rows that fail the other conditions. So each other source
/// is counted up to a limit. If one is small, reading and sorting all of its rows has a bounded cost. The limit grows until a source
/// is small, or until that many ordered rows fill the page. A page therefore costs a few times as much as its best plan at most.
/// </remarks>
internal static class QueryPlanner
{
    private const int FirstLimit = 2_000, LastLimit = 128_000, Growth = 4;

    /// <param name="query">The query.</param>
    /// <param name="pageSize">The number of keys that the query needs; null for all keys.</param>
    /// <param name="countAsync">Counts the result of a plan up to a limit. Returns null if an index is not complete.</param>
    public static async Task<QueryPlan> ChooseAsync(KeyQuery query, int? pageSize, Func<QueryPlan, long, Task<long?>> countAsync)
    {
        var plans = query.Conditions.Select(condition => new QueryPlan(query, condition)).ToList();
        var inOrder = plans.Find(plan => plan.IsInOrder) ?? new(query, Source: null);
        if (query.Keys != TextRange.All && !query.Conditions.Any(condition => condition.IsSingleValue))
        {
            plans.Add(new(query, Source: null)); // the index of a single value reads only the keys in the range, so it is never larger
        }

        plans.RemoveAll(plan => plan.Source == inOrder.Source);
        for (var limit = FirstLimit; limit <= LastLimit && plans.Count > 0; limit *= Growth)
        {
            if (await FindSmallestAsync(plans, limit, countAsync).ConfigureAwait(false) is { } smallest)
            {
                return smallest;
            }

            if (pageSize is not { } size || limit == LastLimit || await EndsWithinAsync(limit, size).ConfigureAwait(false))
            {
                break;
            }
        }

        return inOrder;

        async Task<bool> EndsWithinAsync(int rows, int size) =>
            await countAsync(inOrder with { ScanLimit = rows }, size).ConfigureAwait(false) is not { } found
            || found == size
            || await countAsync(inOrder.ToRemainderProbe(), rows).ConfigureAwait(false) < rows;
    }

    /// <summary>Returns the plan with the smallest source; null if no source has fewer rows than the limit.</summary>
    private static async Task<QueryPlan?> FindSmallestAsync(
        List<QueryPlan> plans, long limit, Func<QueryPlan, long, Task<long?>> countAsync)
    {
        QueryPlan? smallest = null;
        foreach (var plan in plans)
        {
            if (await countAsync(plan.ToProbe(), limit).ConfigureAwait(false) is { } count && count < limit)
            {
                (smallest, limit) = (plan, count);
            }
        }

        return smallest;
    }
}
