namespace Mesh.Storage.Queries;

/// <summary>Chooses the rows that a database reads for a query.</summary>
/// <remarks>
/// A source in the order of the result needs no sorting, but may have many rows that fail the other conditions. So each other source
/// is counted up to a limit. If one is small, reading and sorting all of its rows has a bounded cost.
/// </remarks>
internal static class QueryPlanner
{
    /// <summary>A source with fewer rows is small.</summary>
    public const int SmallSource = 2_000;

    /// <param name="query">The query.</param>
    /// <param name="countAsync">Counts the result of a plan up to <see cref="SmallSource"/>.</param>
    public static async Task<QueryPlan> ChooseAsync(KeyQuery query, Func<QueryPlan, Task<long?>> countAsync)
    {
        var plans = query.Conditions.Select(condition => new QueryPlan(query, condition)).ToList();
        var inOrder = plans.Find(plan => plan.IsInOrder) ?? new(query, Source: null);
        if (query.Keys != TextRange.All && !query.Conditions.Any(condition => condition.IsSingleValue))
        {
            plans.Add(new(query, Source: null)); // the index of a single value reads only the keys in the range, so it is never larger
        }

        var (best, bestCount) = (inOrder, (long)SmallSource);
        foreach (var plan in plans.Where(plan => plan.Source != inOrder.Source))
        {
            if (await countAsync(plan.ToProbe()).ConfigureAwait(false) is { } count && count < bestCount)
            {
                (best, bestCount) = (plan, count);
            }
        }

        return best;
    }
}
