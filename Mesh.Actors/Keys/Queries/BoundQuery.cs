using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>A query that has been checked against the indexed members of its service. Pure.</summary>
internal sealed class BoundQuery
{
    private const int MaxConditions = 64;

    /// <summary>The maximum number of values in all lists of a query. Each value is a parameter of the SQL statement.</summary>
    private const int MaxListedValues = 1_000;

    private readonly string _service;
    private readonly StateIndexes _indexes;
    private readonly QueryDocument _document;
    private readonly List<BoundCondition> _conditions;
    private readonly IndexedMember? _sortMember;
    private readonly QueryPosition? _after;

    /// <exception cref="MeshException">The query is invalid, or needs a member that is not indexed.</exception>
    public BoundQuery(string service, StateIndexes indexes, QueryDocument document)
    {
        (_service, _indexes, _document) = (service, indexes, document);
        Validate(document);
        ValidateExpectedMembers();
        _conditions = [.. (document.Where ?? []).Select(Bind)];
        var members = _conditions.ConvertAll(condition => condition.Member);

        // The default depends on the operators and not on the values, so that all pages of a query have the same order.
        var sortName = document.OrderBy ?? document.Where?.FirstOrDefault(IsRange)?.Member;
        if (sortName is not null && sortName != QueryDocument.OrderByKey)
        {
            _sortMember = RequireOrder(GetMember(sortName));
            members.Add(_sortMember);
        }

        // A state without a view has null in the view's indexes, which would match "ne" and "notIn".
        if (members.Exists(member => member.IsOfView) && !members.Exists(member => member.Name == QueryView.PresenceMember))
        {
            _conditions.Add(Bind(QueryView.IsPresent));
            members.Add(_conditions[^1].Member);
        }

        Members = [.. members.Distinct()];
        if (!string.IsNullOrEmpty(document.ContinuationToken))
        {
            _after = ContinuationToken.Parse(OrderAndConditions, document.ContinuationToken)
                ?? throw Invalid("The continuation token is invalid, or belongs to another query. Start again without a token.");
        }

        bool IsRange(QueryCondition condition) =>
            condition.Op != QueryOperators.Equal && !IsList(condition) && GetMember(condition.Member).Encoding.IsOrdered;
    }

    /// <summary>The members whose indexes the query needs.</summary>
    public IReadOnlyCollection<IndexedMember> Members { get; }

    public IReadOnlyList<BoundCondition> Conditions => _conditions;

    public TextRange Keys => TextRange.WithPrefix(_document.KeyPrefix ?? "");

    public int Limit => _document.Limit ?? QueryDocument.DefaultLimit;

    /// <summary>What a continuation token is bound to.</summary>
    private string OrderAndConditions =>
        $"{_service} {_sortMember?.Definition} {_document.Descending} {_document.KeyPrefix}\0"
        + string.Join('\0', _conditions.Select(condition => condition.Identity).Order(StringComparer.Ordinal));

    public static MeshException Invalid(string text) => new("invalid-query", text, Outcome.Refused, Reason.Malformed);

    /// <summary>Returns the query for the store.</summary>
    /// <param name="getId">Returns the id of a member's index.</param>
    /// <param name="onLocalTimes">The conditions that must use their range for stored local times.</param>
    public KeyQuery ToKeyQuery(Func<IndexedMember, long> getId, IReadOnlyCollection<BoundCondition> onLocalTimes)
    {
        return new(_service, Keys, [.. Members.Select(GetRange)])
        {
            SortIndex = _sortMember is null ? null : getId(_sortMember),
            IsDescending = _document.Descending,
            After = _after,
        };

        IndexRange GetRange(IndexedMember member) => _conditions
            .Where(condition => condition.Member == member)
            .Select(condition => onLocalTimes.Contains(condition) ? condition.LocalTime!.Range : condition.Range)
            .Aggregate(IndexRange.All(getId(member)), (all, range) => all.Intersect(range));
    }

    /// <summary>Returns the token that continues after the last position of a page.</summary>
    public string CreateToken(QueryPosition position) => ContinuationToken.Create(OrderAndConditions, position);

    private static void Validate(QueryDocument document)
    {
        if (document.Limit is < 1 or > QueryDocument.MaxLimit)
        {
            throw Invalid($"The limit is {document.Limit}; it must be from 1 to {QueryDocument.MaxLimit}. Use the continuation token to read more.");
        }

        if (document.Where?.Count > MaxConditions)
        {
            throw Invalid($"The query has {document.Where.Count} conditions; the maximum is {MaxConditions}.");
        }

        var listed = document.Where?.Sum(
            condition => GetValue(condition) is { ValueKind: JsonValueKind.Array } list ? list.GetArrayLength() : 0);
        if (listed > MaxListedValues)
        {
            throw Invalid($"The query lists {listed} values; the maximum is {MaxListedValues}. Split the list, and run several queries.");
        }

        if (document.KeyPrefix is { Length: > 0 } prefix && (prefix.Contains('\0', StringComparison.Ordinal) || RequestKey.FaultOf(prefix) is not null))
        {
            throw Invalid("The key prefix is invalid. It must have at most 1,024 bytes of UTF-8, and must not contain U+0000.");
        }
    }

    private static JsonElement? GetValue(QueryCondition? condition) => condition?.Exact ?? condition?.Value;

    private static bool IsList(QueryCondition condition) => condition.Op is QueryOperators.In or QueryOperators.NotIn;

    private static IndexedMember RequireOrder(IndexedMember member) => member.Encoding.IsOrdered
        ? member
        : throw Invalid($"'{member.Name}' is an enum, which supports only equality. For a range or an order, index a computed property of an integer type.");

    private static IndexRange GetRange(IndexedMember member, string op, object? operand)
    {
        var value = member.Encoding.Encode(operand);
        var nothing = new IndexRange(0, IndexEncoding.End, IndexEncoding.End);
        if (op == QueryOperators.Equal)
        {
            return operand is double.NaN ? nothing : new(0, value, IndexRange.GetSuccessor(value));
        }

        if (op == QueryOperators.NotEqual && operand is null)
        {
            return new(0, IndexEncoding.Lowest, IndexEncoding.End);
        }

        if (op == QueryOperators.NotEqual)
        {
            return IndexRange.All(0) with { Except = operand is double.NaN ? [] : [value] }; // as in C#, NaN differs from itself
        }

        if (operand is string text && Encoding.UTF8.GetByteCount(text) >= IndexEncoding.MaxOrderedBytes)
        {
            throw Invalid($"A range or a prefix of '{member.Name}' must have fewer than {IndexEncoding.MaxOrderedBytes} bytes.");
        }

        var lowest = operand is double ? member.Encoding.Encode(double.NegativeInfinity) : IndexEncoding.Lowest; // excludes NaN
        (byte[] From, byte[] To) bounds = op switch
        {
            QueryOperators.Less => (lowest, value),
            QueryOperators.LessOrEqual => (lowest, IndexRange.GetSuccessor(value)),
            QueryOperators.Greater => (IndexRange.GetSuccessor(value), IndexEncoding.End),
            QueryOperators.GreaterOrEqual => (value, IndexEncoding.End),
            QueryOperators.StartsWith when operand is string => (value, [.. value, 0xFF]), // UTF-8 has no byte 0xFF
            _ => throw Invalid(
                $"The operator \"{op}\" is not valid for '{member.Name}' and that value. Use eq, ne, lt, le, gt or ge, startsWith with "
                + "a string, or in or notIn with an array."),
        };
        RequireOrder(member);
        return operand is null or double.NaN ? nothing : new(0, bounds.From, bounds.To); // as in C#, these two have no order
    }

    private static LocalTimeRanges GetLocalTimeRanges(IndexedMember member, QueryCondition condition, DateTime clockTime)
    {
        var ticks = clockTime.Ticks - (condition.UtcOffsetMinutes * TimeSpan.TicksPerMinute);
        var instant = new DateTime(Math.Clamp(ticks, 0, DateTime.MaxValue.Ticks), DateTimeKind.Utc);
        var (first, last) = instant < clockTime ? (instant, clockTime) : (clockTime, instant);
        var ambiguous = new IndexRange(0, member.Encoding.Encode(first), IndexRange.GetSuccessor(member.Encoding.Encode(last)));
        return new(GetRange(member, condition.Op, instant), ambiguous);
    }

    private IndexedMember GetMember(string name) => _indexes.Find(name) ?? throw MeshException.Refused(
        "not-indexed",
        $"The query needs the member '{name}', but '{_service}' has no index on it. Add [Indexed] to that member of the state. "
        + (_indexes.Members.IsEmpty
            ? "No member is indexed."
            : $"The indexed members: {string.Join(", ", _indexes.Queryable.Select(member => member.Name))}."));

    private void ValidateExpectedMembers()
    {
        if (_document.ExpectedMembers is not { } expected
            || _indexes.Json.GetTypeInfo(_indexes.State) is not { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null } type
            || JsonMembers.KeepsOthers(type)
            || type.Properties.Any(member => expected.Contains(member.Name, StringComparer.OrdinalIgnoreCase)))
        {
            return;
        }

        throw Invalid(
            $"The type of the query does not match the state of '{_service}'. Use {TypeNames.Of(type.Type)}, or a type with some of its "
            + $"members. That state has none of these members: {string.Join(", ", expected.Take(10))}.");
    }

    private BoundCondition Bind(QueryCondition? condition)
    {
        var member = GetMember((condition ?? throw Invalid("A condition is null.")).Member);
        if (IsList(condition))
        {
            return BindList(member, condition);
        }

        var operand = ReadOperand(member, condition, condition.Exact ?? condition.Value);
        var range = GetRange(member, condition.Op, operand);

        // Applications compute a bound such as "one day ago" again for each page, so a token stays valid when such a bound moves.
        var isMoving = member.Encoding.IsTime && condition.Op != QueryOperators.Equal
            && (condition.Op != QueryOperators.NotEqual || operand is null);
        var value = isMoving ? "" : Convert.ToHexString(member.Encoding.Encode(operand));
        return new(member, range, $"{member.Name} {condition.Op} {value}")
        {
            LocalTime = operand is DateTime time && condition.UtcOffsetMinutes != 0 ? GetLocalTimeRanges(member, condition, time) : null,
        };
    }

    private BoundCondition BindList(IndexedMember member, QueryCondition condition)
    {
        if (GetValue(condition) is not { ValueKind: JsonValueKind.Array } list)
        {
            throw Invalid($"The value for '{member.Name}' is invalid. With the operator \"{condition.Op}\", it must be an array.");
        }

        byte[][] values = [.. list.EnumerateArray().Select(value => member.Encoding.Encode(ReadOperand(member, condition, value)))];
        var range = condition.Op == QueryOperators.In ? IndexRange.FromValues(0, values) : IndexRange.All(0) with { Except = values };
        var identity = string.Join(',', values.Select(Convert.ToHexString).Distinct().Order(StringComparer.Ordinal));
        return new(member, range, $"{member.Name} {condition.Op} {identity}");
    }

    private object? ReadOperand(IndexedMember member, QueryCondition condition, JsonElement value)
    {
        var json = condition.Exact is null ? _indexes.Json : QueryCondition.ExactJson;
        try
        {
            var operand = value.ValueKind == JsonValueKind.Null ? null : value.Deserialize(member.Encoding.OperandType, json);

            // System.Text.Json reads a time without an offset in the zone of the node.
            var lacksOffset = operand is DateTimeOffset
                && json.GetConverter(typeof(DateTimeOffset)).GetType().Assembly == typeof(JsonSerializer).Assembly
                && value.TryGetDateTime(out var time) && time.Kind == DateTimeKind.Unspecified;
            return lacksOffset ? new DateTimeOffset(value.GetDateTime(), TimeSpan.Zero) : operand;
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException or FormatException)
        {
            var expected = member.Encoding.OperandType is { IsEnum: true } type
                ? $"one of {string.Join(", ", Enum.GetNames(type))}"
                : $"a JSON value of the type {TypeNames.Of(member.Encoding.OperandType)}";
            throw Invalid($"The value for '{member.Name}' is invalid. It must be {expected}.");
        }
    }
}
