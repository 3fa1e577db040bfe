namespace Mesh.Storage;

/// <summary>A query for keys that have state.</summary>
/// <param name="Service">The service.</param>
/// <param name="Keys">The range of the keys.</param>
/// <param name="Conditions">The conditions, at most one for each index.</param>
internal sealed record KeyQuery(string Service, TextRange Keys, IReadOnlyList<IndexRange> Conditions)
{
    /// <summary>
    /// The index whose values order the result before the keys do; null to order by key. The query must have a condition on this index.
    /// </summary>
    public long? SortIndex { get; init; }

    public bool IsDescending { get; init; }

    /// <summary>Whether an incomplete index is read as it is. The result can then lack keys, and have outdated values.</summary>
    public bool AllowsIncomplete { get; init; }

    /// <summary>The last position of the previous page; null for the first page.</summary>
    public QueryPosition? After { get; init; }
}

/// <summary>A range of the values of an index.</summary>
/// <param name="Index">The index's id.</param>
/// <param name="From">The inclusive lower bound.</param>
/// <param name="To">The exclusive upper bound.</param>
internal sealed record IndexRange(long Index, byte[] From, byte[] To)
{
    /// <summary>The only values within the bounds that match; null for all of them. Never empty.</summary>
    public IReadOnlyList<byte[]>? Only { get; private init; }

    /// <summary>The values within the bounds that do not match.</summary>
    public IReadOnlyList<byte[]> Except { get; init; } = [];

    /// <summary>Whether the range has only one value. The index then has its keys in order.</summary>
    public bool IsSingleValue => To.Length == From.Length + 1 && To[^1] == 0 && To.AsSpan().StartsWith(From);

    public static IndexRange All(long index) => new(index, [0], [0xFF]);

    /// <summary>Returns the range that has exactly some values.</summary>
    public static IndexRange FromValues(long index, IEnumerable<byte[]> values)
    {
        var sorted = new SortedSet<byte[]>(values, Comparer<byte[]>.Create(static (x, y) => x.AsSpan().SequenceCompareTo(y)));
        return sorted.Count == 0
            ? new(index, [0xFF], [0xFF])
            : new(index, sorted.Min!, GetSuccessor(sorted.Max!)) { Only = sorted.Count == 1 ? null : [.. sorted] };
    }

    /// <summary>Returns the lowest value that follows a value.</summary>
    public static byte[] GetSuccessor(byte[] value) => [.. value, 0];

    public bool Contains(byte[] value) => value.AsSpan().SequenceCompareTo(From) >= 0 && value.AsSpan().SequenceCompareTo(To) < 0
        && (Only is null || IsAmong(Only, value)) && !IsAmong(Except, value);

    /// <summary>Returns the values that are also in another range, whose index is ignored.</summary>
    public IndexRange Intersect(IndexRange other)
    {
        if ((Only ?? other.Only) is { } values)
        {
            return FromValues(Index, values.Where(value => Contains(value) && other.Contains(value)));
        }

        var from = other.From.AsSpan().SequenceCompareTo(From) > 0 ? other.From : From;
        var to = other.To.AsSpan().SequenceCompareTo(To) < 0 ? other.To : To;
        return new(Index, from, to) { Except = [.. Except, .. other.Except] };
    }

    private static bool IsAmong(IReadOnlyList<byte[]> values, byte[] value) => values.Any(other => other.AsSpan().SequenceEqual(value));
}

/// <summary>A position in a query's result, or in an index.</summary>
/// <param name="Value">The value of the sort index; empty if the result is ordered by key.</param>
/// <param name="Key">The key.</param>
internal readonly record struct QueryPosition(byte[] Value, string Key)
{
    public static IComparer<QueryPosition> Order { get; } = Comparer<QueryPosition>.Create(static (x, y) =>
        x.Value.AsSpan().SequenceCompareTo(y.Value) is var order and not 0 ? order : TextOrder.Instance.Compare(x.Key, y.Key));
}

/// <summary>A query, and the rows that the database reads to answer it. All other conditions are checked for each of those rows.</summary>
/// <param name="Query">The query.</param>
/// <param name="Source">The condition whose index is read; null to read the service's keys.</param>
internal sealed record QueryPlan(KeyQuery Query, IndexRange? Source)
{
    /// <summary>The number of source rows after which a count may stop; null for no limit. Only the planner's counts have one.</summary>
    public long? ScanLimit { get; init; }

    /// <summary>Whether the source has its rows in the order of the result, so that reading can stop when a page is full.</summary>
    public bool IsInOrder => Query.SortIndex is { } index ? Source?.Index == index : Source is null or { IsSingleValue: true };

    /// <summary>Returns the plan that counts the rows of this plan's source.</summary>
    public QueryPlan ToProbe() => new(
        new(Query.Service, Source is { IsSingleValue: false } ? TextRange.All : Query.Keys, Source is null ? [] : [Source]), Source);

    /// <summary>Returns the plan that counts the rows of this plan's ordered source after the previous page.</summary>
    public QueryPlan ToRemainderProbe() =>
        new(ToProbe().Query with { SortIndex = Query.SortIndex, IsDescending = Query.IsDescending, After = Query.After }, Source);
}
