using System.Globalization;

namespace Mesh.Storage.Queries;

/// <summary>Translates a <see cref="QueryPlan"/> into SQL that both databases accept. Every value is a parameter.</summary>
/// <remarks>
/// The SQL leaves the database's planner no choice, because its statistics cannot describe one index among many in the same table.
/// There are no joins, and each subquery can use only one database index.
/// </remarks>
/// <param name="plan">The plan.</param>
/// <param name="firstParameter">The number of the first parameter: 0 in SQLite, and 1 in PostgreSQL.</param>
/// <param name="keyCollation">The clause that gives a key the collation that it has in the index of values.</param>
internal sealed class QuerySql(QueryPlan plan, int firstParameter, string keyCollation = "")
{
    private readonly List<object> _parameters = [];

    /// <summary>The values of the parameters in all SQL that this object has returned.</summary>
    public IReadOnlyList<object> Parameters => _parameters;

    private KeyQuery Query => plan.Query;

    private string IndexKey => $"d.key{keyCollation}";

    /// <summary>Returns the parameter for a value.</summary>
    public string Add(object value)
    {
        _parameters.Add(value);
        return string.Create(CultureInfo.InvariantCulture, $"${firstParameter + _parameters.Count - 1}");
    }

    /// <summary>Returns a condition that is true if all indexes of the query are complete.</summary>
    public string IsComplete() => string.Join(" and ", Query.Conditions.Select(condition => Add(condition.Index)).Select(id =>
        Query.AllowsIncomplete
            ? $"exists (select 1 from mesh_index where id = {id} and not dropped)"
            : $"exists (select 1 from mesh_index where id = {id} and scan_position is null and not dropped) "
                + $"and not exists (select 1 from mesh_index_backlog where index_id = {id})").Prepend("true"));

    /// <summary>Returns a query for the number of matching keys, up to a limit.</summary>
    public string Count(long limit)
    {
        if (plan.ScanLimit is not { } scanLimit)
        {
            return $"select count(*) from (select 1 from {Rows()} {SourceOrder("")} limit {Add(limit)}) as matches";
        }

        // A source with several values is not ordered by key, so keys outside the range must count as scanned rows.
        var source = SourceRows(plan.ToProbe().Query.Keys);
        var scanned = $"select d.key from {source} {SourceOrder(Query.IsDescending ? " desc" : "")} limit {Add(scanLimit)}";
        var matches = Filter($"({scanned}) d where {Between("d.key", Query.Keys)}");
        return $"select count(*) from (select 1 from {matches} limit {Add(limit)}) as matches";
    }

    /// <summary>Returns a query for the columns <c>key</c> and <c>sort</c> of a page, in order. Without a sort index, <c>sort</c> is 0.</summary>
    public string Page(int limit)
    {
        var direction = Query.IsDescending ? " desc" : "";
        if (plan.IsInOrder)
        {
            var value = Query.SortIndex is null ? "0" : "d.value";
            return $"select d.key, {value} as sort from {Rows()} {SourceOrder(direction)} limit {Add(limit)}";
        }

        var sort = Query.SortIndex is { } index ? Lookup("e.value", index) : "0";
        var rows = $"select d.key || '' as key, {sort} as sort from {Rows()}";
        var after = Query.After is { } position
            ? $"where (sort, key) {(Query.IsDescending ? "<" : ">")} ({(Query.SortIndex is null ? "0" : Add(position.Value))}, {Add(position.Key)})"
            : "";
        return $"select key, sort from ({rows}) as matches {after} order by sort{direction}, key{direction} limit {Add(limit)}";
    }

    private string SourceOrder(string direction) =>
        plan.Source is null ? $"order by d.key{direction}" : $"order by d.value{direction}, {IndexKey}{direction}";

    private string Rows() => Filter(SourceRows(Query.Keys));

    private string SourceRows(TextRange all)
    {
        var keys = plan.IsInOrder && Query.SortIndex is null && Query.After is { } after ? all.Skip(after.Key, Query.IsDescending) : all;
        return plan.Source is { } range
            ? IndexRows(range, keys)
            : $"mesh_state d where d.service = {Add(Query.Service)} and d.state is not null and {Between("d.key", keys)}";
    }

    /// <summary>Adds the other conditions to the <c>where</c> clause of the source.</summary>
    private string Filter(string source)
    {
        var filters = Query.Conditions
            .Where(condition => condition != plan.Source)
            .Select(condition => Lookup(
                $"e.value >= {Add(condition.From)} and e.value < {Add(condition.To)}{ValueLists("e.value", condition)}", condition.Index));
        return string.Join(" and ", filters.Prepend(source));
    }

    private string IndexRows(IndexRange range, TextRange keys)
    {
        var from = new QueryPosition(range.From, range.IsSingleValue ? keys.From : "");
        var to = range.IsSingleValue && keys.To is not null ? new QueryPosition(range.From, keys.To) : new(range.To, "");
        if (Query.SortIndex == range.Index && Query.After is { } after)
        {
            if (Query.IsDescending)
            {
                to = QueryPosition.Order.Compare(after, to) < 0 ? after : to;
            }
            else if (QueryPosition.Order.Compare(after, from) >= 0)
            {
                from = after with { Key = TextRange.GetSuccessor(after.Key) };
            }
        }

        // The concatenation keeps the planner from using the primary key for the prefix.
        var prefix = range.IsSingleValue || keys == TextRange.All ? "" : $" and {Between("d.key || ''", keys)}";
        return $"mesh_index_entry d where d.index_id = {Add(range.Index)} and d.value is not null and {IndexBounds(from, to)}{prefix}"
            + ValueLists("d.value", range);
    }

    private string ValueLists(string column, IndexRange range)
    {
        return List("in", range.Only ?? []) + List("not in", range.Except);

        string List(string comparison, IReadOnlyList<byte[]> values) =>
            values.Count == 0 ? "" : $" and {column} {comparison} ({string.Join(", ", values.Select(Add))})";
    }

    /// <summary>PostgreSQL can start a scan at a pair of columns, but stops it only by the first. So only a page's start is a pair.</summary>
    private string IndexBounds(QueryPosition from, QueryPosition to)
    {
        return from.Value.AsSpan().SequenceEqual(to.Value)
            ? $"d.value = {Add(from.Value)} and {Between(IndexKey, new(from.Key, to.Key))}"
            : $"{Bound(">=", from)} and {Bound("<", to)}";

        string Bound(string comparison, QueryPosition position) => position.Key.Length == 0
            ? $"d.value {comparison} {Add(position.Value)}"
            : $"(d.value, {IndexKey}) {comparison} ({Add(position.Value)}, {Add(position.Key)})";
    }

    private string Between(string column, TextRange range) =>
        $"{column} >= {Add(range.From)}{(range.To is null ? "" : $" and {column} < {Add(range.To)}")}";

    private string Lookup(string expression, long index) =>
        $"(select {expression} from mesh_index_entry e where e.key = d.key and e.index_id = {Add(index)})";
}
