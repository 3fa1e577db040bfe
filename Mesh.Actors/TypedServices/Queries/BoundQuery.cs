using System.Text;
using System.Text.Json;
using Mesh.Storage;

namespace Mesh.TypedServices;

/// <summary>A query that has been checked against the indexed members of its service. Pure.</summary>
internal sealed class BoundQuery
{
    private const int MaxConditions = 64;

    private readonly string _service;
    private readonly StateIndexes _indexes;
    private readonly QueryDocument _document;
    private readonly OrderedDictionary<IndexedMember, IndexRange> _ranges = [];
    private readonly IndexedMember? _sortMember;
    private readonly QueryPosition? _after;

    /// <exception cref="MeshException">The query is invalid, or needs a member that is not indexed.</exception>
    public BoundQuery(string service, StateIndexes indexes, QueryDocument document)
    {
        (_service, _indexes, _document) = (service, indexes, document);
        Validate(document);
        foreach (var condition in document.Where ?? [])
        {
            var member = GetMember((condition ?? throw Invalid("A condition is null.")).Member);
            var (from, to) = GetBounds(member, condition);
            _ranges[member] = _ranges.GetValueOrDefault(member, IndexRange.All(0)).Intersect(from, to);
        }

        // The default depends on the operators and not on the values, so that all pages of a query have the same order.
        var sortName = document.OrderBy ?? document.Where?.FirstOrDefault(IsRange)?.Member;
        if (sortName is not null && sortName != QueryDocument.OrderByKey)
        {
            _sortMember = RequireOrder(GetMember(sortName));
            _ranges.TryAdd(_sortMember, IndexRange.All(0));
        }

        if (!string.IsNullOrEmpty(document.ContinuationToken))
        {
            _after = ContinuationToken.Parse(Order, document.ContinuationToken)
                ?? throw Invalid("The continuation token is invalid, or belongs to another query. Start again without a token.");
        }

        bool IsRange(QueryCondition condition) => condition.Op != QueryOperators.Equal && GetMember(condition.Member).Encoding.IsOrdered;
    }

    /// <summary>The members whose indexes the query needs.</summary>
    public IReadOnlyCollection<IndexedMember> Members => _ranges.Keys;

    public int Limit => _document.Limit ?? QueryDocument.DefaultLimit;

    private string Order => $"{_service} {_sortMember?.Definition} {_document.Descending} {_document.KeyPrefix}";

    public static MeshException Invalid(string text) => new("invalid-query", text, Outcome.Refused, Reason.Malformed);

    /// <summary>Returns the query for the store.</summary>
    /// <param name="getId">Returns the id of a member's index.</param>
    public KeyQuery ToKeyQuery(Func<IndexedMember, long> getId) =>
        new(_service, TextRange.WithPrefix(_document.KeyPrefix ?? ""), [.. _ranges.Select(range => range.Value with { Index = getId(range.Key) })])
        {
            SortIndex = _sortMember is null ? null : getId(_sortMember),
            IsDescending = _document.Descending,
            After = _after,
        };

    public string CreateToken(QueryPosition position) => ContinuationToken.Create(Order, position);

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

        if (document.KeyPrefix is { Length: > 0 } prefix && (prefix.Contains('\0', StringComparison.Ordinal) || RequestKey.FaultOf(prefix) is not null))
        {
            throw Invalid("The key prefix is invalid. It must have at most 1,024 bytes of UTF-8, and must not contain U+0000.");
        }
    }

    private static IndexedMember RequireOrder(IndexedMember member) => member.Encoding.IsOrdered
        ? member
        : throw Invalid($"'{member.Name}' is an enum, which supports only equality. For a range or an order, index a computed property of an integer type.");

    private IndexedMember GetMember(string name) => _indexes.Find(name) ?? throw MeshException.Refused(
        "not-indexed",
        $"The query needs the member '{name}', but '{_service}' has no index on it. Add [Indexed] to that member of the state. "
        + (_indexes.Members.IsEmpty ? "No member is indexed." : $"The indexed members: {string.Join(", ", _indexes.Members.Select(member => member.Name))}."));

    private (byte[] From, byte[] To) GetBounds(IndexedMember member, QueryCondition condition)
    {
        var operand = ReadOperand(member, condition.Value);
        var value = member.Encoding.Encode(operand);
        if (condition.Op == QueryOperators.Equal)
        {
            return (value, IndexRange.GetSuccessor(value));
        }

        if (condition.Op == QueryOperators.NotEqual && operand is null)
        {
            return (IndexEncoding.Lowest, IndexEncoding.End);
        }

        if (operand is string text && Encoding.UTF8.GetByteCount(text) >= IndexEncoding.MaxOrderedBytes)
        {
            throw Invalid($"A range or a prefix of '{member.Name}' must have fewer than {IndexEncoding.MaxOrderedBytes} bytes.");
        }

        (byte[] From, byte[] To) bounds = condition.Op switch
        {
            QueryOperators.Less => (IndexEncoding.Lowest, value),
            QueryOperators.LessOrEqual => (IndexEncoding.Lowest, IndexRange.GetSuccessor(value)),
            QueryOperators.Greater => (IndexRange.GetSuccessor(value), IndexEncoding.End),
            QueryOperators.GreaterOrEqual => (value, IndexEncoding.End),
            QueryOperators.StartsWith when operand is string => (value, [.. value, 0xFF]), // UTF-8 has no byte 0xFF
            _ => throw Invalid(
                $"The operator \"{condition.Op}\" is not valid for '{member.Name}' and that value. Use eq, lt, le, gt or ge, startsWith with a "
                + "string, or ne with null."),
        };
        RequireOrder(member);
        return operand is null ? (IndexEncoding.End, IndexEncoding.End) : bounds; // as in C#, nothing is less or greater than null
    }

    private object? ReadOperand(IndexedMember member, JsonElement value)
    {
        try
        {
            return value.ValueKind == JsonValueKind.Null ? null : value.Deserialize(member.Encoding.OperandType, _indexes.Json);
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
