using System.Linq.Expressions;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh;

/// <summary>A query for the keys of a service and their stored state. Each method returns a new query, so a query can be shared.</summary>
/// <remarks>
/// <para>
/// A query reads committed state from the store, and activates no key. It finds only keys that have state. Each page and each count sees
/// every commit that was acknowledged before it began. Different pages can see different commits.
/// </para>
/// <para>
/// Without an explicit order, the result is ordered by the first member that has a range condition, and otherwise by key. Strings are
/// ordered by Unicode code point, and null comes first.
/// </para>
/// <para>A query that fails throws a <see cref="MeshException"/>, for example with the code <c>not-indexed</c> or <c>index-not-ready</c>.</para>
/// <para>
/// The second type argument of <c>Query</c> is the service's state type, or a type with some of its members. A page is refused with
/// <c>invalid-query</c> if the type has no member in common with the state.
/// </para>
/// </remarks>
/// <typeparam name="TState">The service's state type, or another type that reads at least one member of the same JSON.</typeparam>
public sealed class MeshQuery<TState> : IAsyncEnumerable<KeyValuePair<string, TState>>
    where TState : class
{
    private readonly IQuerySender _sender;
    private readonly QueryDocument _query;

    /// <summary>Whether the query has two prefixes that no key can both start with.</summary>
    private readonly bool _matchesNoKey;

    internal MeshQuery(IQuerySender sender, QueryDocument query, bool matchesNoKey = false) =>
        (_sender, _query, _matchesNoKey) = (sender, query, matchesNoKey);

    /// <summary>Restricts the query to keys that start with a prefix, which is literal text.</summary>
    /// <remarks>After several calls, a key must start with each of the prefixes. The prefixes are not concatenated.</remarks>
    /// <param name="prefix">The prefix, such as <c>acme/</c>.</param>
    public MeshQuery<TState> WithKeyPrefix(string prefix)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        var earlier = _query.KeyPrefix ?? "";
        if (prefix.StartsWith(earlier, StringComparison.Ordinal))
        {
            return With(_query with { KeyPrefix = prefix });
        }

        return earlier.StartsWith(prefix, StringComparison.Ordinal) ? this : new(_sender, _query, matchesNoKey: true);
    }

    /// <summary>Adds conditions on members that have <see cref="IndexedAttribute"/>.</summary>
    /// <remarks>
    /// <para>
    /// Mesh never scans, so <c>||</c> and a substring search are not supported. Enums support only <c>==</c>, <c>!=</c> and
    /// <c>Contains</c>. Strings are case-sensitive, and null matches no range.
    /// </para>
    /// <para>
    /// The lists of one query can have 1,000 values in all. <c>Contains</c> does not support a <c>DateTime</c> member, or a set that
    /// ignores case. As in C#, <c>!=</c> and a negated <c>Contains</c> also match null. Both read the whole index of their member
    /// unless another condition narrows the query.
    /// </para>
    /// <para>
    /// A condition applies to the value as it is read from the stored JSON. If a converter rounds a value, the index has the rounded
    /// value.
    /// </para>
    /// <para>
    /// A page of a query with one condition costs the same for any number of keys. With several conditions, Mesh reads one index and
    /// checks the other conditions for each key that it finds. That is slow if each condition matches many keys, but few keys match all
    /// of them. In that case, index one computed property that combines the members. A key prefix is also checked key by key, unless
    /// the indexed condition is an equality. A count reads all matching keys.
    /// </para>
    /// <para>
    /// Mesh indexes a stored local time in UTC, and refuses a query with <c>invalid-query</c> if it finds both local times and other
    /// kinds in one member. Over HTTP and in <c>pbm</c>, a time with an offset is converted to UTC.
    /// </para>
    /// </remarks>
    /// <param name="predicate">
    /// Comparisons of members with values, combined with <c>&amp;&amp;</c>. The supported operators are <c>==</c>, <c>!=</c>,
    /// <c>&lt;</c>, <c>&lt;=</c>, <c>&gt;</c>, <c>&gt;=</c>, <c>values.Contains(member)</c> and <c>StartsWith</c>, which compares
    /// ordinally.
    /// </param>
    /// <exception cref="ArgumentException">No index could answer the predicate.</exception>
    public MeshQuery<TState> Where(Expression<Func<TState, bool>> predicate)
    {
        ArgumentNullException.ThrowIfNull(predicate);
        var conditions = CreateTranslator(predicate).Translate(predicate.Body);
        return With(_query with { Where = [.. _query.Where ?? [], .. conditions] });
    }

    /// <summary>Orders the result by an indexed member, and then by key.</summary>
    /// <typeparam name="TMember">The member's type.</typeparam>
    /// <param name="member">Selects the member.</param>
    /// <exception cref="ArgumentException">The expression is not a member of the state.</exception>
    public MeshQuery<TState> OrderBy<TMember>(Expression<Func<TState, TMember>> member) => WithOrder(GetName(member), isDescending: false);

    /// <summary>Orders the result by an indexed member, and then by key, both in descending order.</summary>
    /// <inheritdoc cref="OrderBy" path="/*[not(self::summary)]"/>
    public MeshQuery<TState> OrderByDescending<TMember>(Expression<Func<TState, TMember>> member) => WithOrder(GetName(member), isDescending: true);

    /// <summary>Orders the result by key.</summary>
    /// <param name="descending">Whether the highest key comes first.</param>
    public MeshQuery<TState> OrderByKey(bool descending = false) => WithOrder(QueryDocument.OrderByKey, descending);

    /// <summary>Counts the matching keys. The time grows with their number.</summary>
    /// <param name="cancellationToken">Cancels the query.</param>
    public async ValueTask<long> CountAsync(CancellationToken cancellationToken = default)
    {
        if (_matchesNoKey)
        {
            return 0;
        }

        using var result = JsonDocument.Parse(await SendAsync(_query with { Count = true }, cancellationToken).ConfigureAwait(false));
        return result.RootElement.GetProperty("count").GetInt64();
    }

    /// <summary>Returns one page of the result.</summary>
    /// <remarks>
    /// <para>
    /// A continuation token is valid only for a query with the same prefix, conditions and order. The bound of a range of dates or
    /// times may move between pages, so you can compute "one day ago" for each page.
    /// </para>
    /// </remarks>
    /// <param name="limit">The maximum number of keys, from 1 to 1,000. A page also ends at about 512 KiB.</param>
    /// <param name="continuationToken">The token of the previous page of the same query, or null for the first page.</param>
    /// <param name="cancellationToken">Cancels the query.</param>
    public async ValueTask<MeshQueryPage<TState>> GetPageAsync(
        int limit = QueryDocument.DefaultLimit, string? continuationToken = null, CancellationToken cancellationToken = default)
    {
        if (_matchesNoKey)
        {
            return new([], null);
        }

        var query = _query with { Limit = limit, ContinuationToken = continuationToken };
        var json = await SendAsync(query, cancellationToken).ConfigureAwait(false);
        using var result = JsonDocument.Parse(json, new JsonDocumentOptions { MaxDepth = 1_024 });
        var items = result.RootElement.GetProperty("items");
        if (!_sender.IsForView && FindMembersIfAllMissing(items) is { } members)
        {
            // Only the node can tell an unrelated type from members that these keys have not stored yet. It refuses the former.
            await SendAsync(query with { Limit = 1, ExpectedMembers = members }, cancellationToken).ConfigureAwait(false);
        }

        return new(
            [.. items.EnumerateArray().Select(ReadItem)],
            result.RootElement.TryGetProperty("continuationToken", out var token) ? token.GetString() : null);
    }

    /// <summary>Enumerates the whole result, and fetches each page when it is needed.</summary>
    /// <param name="cancellationToken">Cancels the query.</param>
    public async IAsyncEnumerator<KeyValuePair<string, TState>> GetAsyncEnumerator(CancellationToken cancellationToken = default)
    {
        string? token = null;
        do
        {
            var limit = token is null ? QueryDocument.DefaultLimit : QueryDocument.MaxLimit; // many callers need only the first items
            var page = await GetPageAsync(limit, token, cancellationToken).ConfigureAwait(false);
            foreach (var item in page.Items)
            {
                yield return item;
            }

            token = page.ContinuationToken;
        }
        while (token is not null);
    }

    /// <summary>Adds conditions on the state around a view. Returns null if the query is not for a view.</summary>
    internal MeshQuery<TState>? WhereAroundView(LambdaExpression predicate)
    {
        var conditions = new QueryTranslator(predicate.Parameters[0], _sender.Json).Translate(predicate.Body);
        return _sender.IsForView ? With(_query with { Where = [.. _query.Where ?? [], .. conditions] }) : null;
    }

    private QueryTranslator CreateTranslator(LambdaExpression lambda) =>
        new(lambda.Parameters[0], _sender.Json, _sender.IsForView ? QueryView.Prefix : "");

    private MeshQuery<TState> With(QueryDocument query) => new(_sender, query, _matchesNoKey);

    private MeshQuery<TState> WithOrder(string member, bool isDescending) =>
        With(_query with { OrderBy = member, Descending = isDescending });

    private ValueTask<ReadOnlyMemory<byte>> SendAsync(QueryDocument query, CancellationToken cancellationToken) =>
        _sender.SendAsync(_sender.IsForView ? query with { Where = [.. query.Where ?? [], QueryView.IsPresent] } : query, cancellationToken);

    /// <summary>Returns the JSON names of the members of the caller's type if no item has any of them; otherwise null.</summary>
    private string[]? FindMembersIfAllMissing(JsonElement items)
    {
        var type = _sender.Json.GetTypeInfo<TState>();
        if (items.GetArrayLength() == 0 || type.Kind != JsonTypeInfoKind.Object || type.PolymorphismOptions is not null
            || JsonMembers.KeepsOthers(type))
        {
            return null;
        }

        var names = type.Properties.Where(JsonMembers.IsRead).Select(member => member.Name).ToArray();
        var isAnyStored = items.EnumerateArray()
            .Select(item => item.GetProperty("state"))
            .Where(state => state.ValueKind == JsonValueKind.Object)
            .SelectMany(state => state.EnumerateObject())
            .Any(member => names.Contains(member.Name, StringComparer.OrdinalIgnoreCase));
        return isAnyStored || names.Length == 0 ? null : names;
    }

    private string GetName(LambdaExpression member)
    {
        ArgumentNullException.ThrowIfNull(member);
        return CreateTranslator(member).GetMemberName(member.Body);
    }

    private KeyValuePair<string, TState> ReadItem(JsonElement item)
    {
        var key = item.GetProperty("key").GetString()!;
        try
        {
            var json = _sender.IsForView ? item.GetProperty("state").GetProperty(QueryView.Member) : item.GetProperty("state");
            var state = JsonSerializer.Deserialize(JsonMarshal.GetRawUtf8Value(json), _sender.Json.GetTypeInfo<TState>());
            return new(key, state ?? throw new JsonException("The stored state is null."));
        }
        catch (Exception exception) when (InvalidValue.Caused(exception))
        {
            throw MeshException.Unreadable($"{NameSyntax.DescribeKey(_sender.Service, key)} in a query", exception);
        }
    }
}
