using System.Collections;
using System.Linq.Expressions;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Mesh.TypedServices;

/// <summary>Translates the lambdas of a query into conditions. The node that runs the query checks that the members are indexed.</summary>
/// <param name="state">The lambda's parameter.</param>
/// <param name="json">The JSON options of the state.</param>
/// <param name="prefix">Precedes the name of each member.</param>
internal sealed class QueryTranslator(ParameterExpression state, JsonSerializerOptions json, string prefix = "")
{
    /// <summary>Returns the conditions of a predicate. Captured variables are read now.</summary>
    /// <exception cref="ArgumentException">No index can answer the predicate.</exception>
    public IEnumerable<QueryCondition> Translate(Expression predicate) => predicate switch
    {
        BinaryExpression { NodeType: ExpressionType.AndAlso } both => [.. Translate(both.Left), .. Translate(both.Right)],
        BinaryExpression comparison => [TranslateComparison(comparison)],
        MethodCallExpression { Method.Name: nameof(IList.Contains) } call => [TranslateContains(call, QueryOperators.In)],
        UnaryExpression { NodeType: ExpressionType.Not, Operand: MethodCallExpression { Method.Name: nameof(IList.Contains) } call } =>
            [TranslateContains(call, QueryOperators.NotIn)],
        MethodCallExpression call => [TranslateStartsWith(call)],
        UnaryExpression { NodeType: ExpressionType.Not } not => [TranslateFlag(not.Operand, value: false)],
        _ => [TranslateFlag(predicate, value: true)],
    };

    /// <summary>Returns the name of the member that an expression selects.</summary>
    /// <exception cref="ArgumentException">The expression is not a member of the state.</exception>
    public string GetMemberName(Expression selector) => GetName(FindMember(selector) ?? throw Unsupported(selector));

    private static ArgumentException Unsupported(Expression expression) => new(
        $"No index can answer the query expression {expression}. Compare an [Indexed] member of the state with a value by using ==, !=, "
        + "<, <=, >, >=, StartsWith or values.Contains(member), and combine conditions with &&. For anything else, index a computed "
        + "property.");

    private static string? GetOperator(ExpressionType comparison, bool isMirrored) => comparison switch
    {
        ExpressionType.Equal => QueryOperators.Equal,
        ExpressionType.NotEqual => QueryOperators.NotEqual,
        ExpressionType.LessThan => isMirrored ? QueryOperators.Greater : QueryOperators.Less,
        ExpressionType.LessThanOrEqual => isMirrored ? QueryOperators.GreaterOrEqual : QueryOperators.LessOrEqual,
        ExpressionType.GreaterThan => isMirrored ? QueryOperators.Less : QueryOperators.Greater,
        ExpressionType.GreaterThanOrEqual => isMirrored ? QueryOperators.LessOrEqual : QueryOperators.GreaterOrEqual,
        _ => null,
    };

    private static JsonElement SerializeExactly(object? value) => JsonSerializer.SerializeToElement(value, QueryCondition.ExactJson);

    /// <summary>Collections have no common way to show their comparer, so this asks for an element in another case.</summary>
    private static bool IgnoresCase(IEnumerable values)
    {
        if (values is not ICollection<string> texts || values is IList)
        {
            return false;
        }

        var elements = new HashSet<string>(texts, StringComparer.Ordinal);
        return elements.OfType<string>()
            .SelectMany(text => new[] { text.ToUpperInvariant(), text.ToLowerInvariant() })
            .Any(variant => !elements.Contains(variant) && texts.Contains(variant));
    }

    private static Type WithoutNullable(Type type) => Nullable.GetUnderlyingType(type) ?? type;

    /// <summary>Whether a conversion keeps every value, as those that the compiler inserts for a comparison do.</summary>
    private static bool IsWidening(UnaryExpression conversion)
    {
        var (from, to) = (WithoutNullable(conversion.Operand.Type), WithoutNullable(conversion.Type));
        var isIntegral = Type.GetTypeCode(from) is >= TypeCode.SByte and <= TypeCode.UInt64;
        return from == to || to == typeof(object) || (isIntegral && Type.GetTypeCode(to) <= TypeCode.Decimal && Type.GetTypeCode(to) >= Type.GetTypeCode(from));
    }

    private QueryCondition TranslateComparison(BinaryExpression comparison)
    {
        var (left, right) = (comparison.Left, comparison.Right);
        if (left is MethodCallExpression { Method.Name: nameof(string.CompareOrdinal), Arguments: [var first, var second] } call
            && call.Method.DeclaringType == typeof(string) && right is ConstantExpression { Value: 0 })
        {
            (left, right) = (first, second);
        }

        var isMirrored = FindMember(left) is null;
        var member = FindMember(isMirrored ? right : left) ?? throw Unsupported(comparison);
        var name = GetOperator(comparison.NodeType, isMirrored) ?? throw Unsupported(comparison);
        return Create(member, name, Evaluate(isMirrored ? left : right, comparison));
    }

    private QueryCondition TranslateContains(MethodCallExpression call, string name)
    {
        var isOfLinq = call.Method.DeclaringType == typeof(Enumerable) || call.Method.DeclaringType == typeof(MemoryExtensions);
        var (source, item) = call switch
        {
            { Object: { } collection, Arguments: [var only] } => (collection, only),
            { Arguments: [var collection, var only] } when isOfLinq => (collection, only),
            { Arguments: [var collection, var only, ConstantExpression { Value: null }] } when isOfLinq =>
                (collection, only), // no comparer
            _ => throw Unsupported(call),
        };

        // C# 14 converts an array to a span, which cannot be evaluated.
        source = source is MethodCallExpression { Method.Name: "op_Implicit", Arguments: [var array] } ? array : source;
        if (source.Type.IsByRefLike || FindMember(item) is not { } member
            || Evaluate(source, call) is not (IEnumerable values and not string))
        {
            throw Unsupported(call);
        }

        if (WithoutNullable(member.Type) == typeof(DateTime) || IgnoresCase(values))
        {
            throw new ArgumentException(
                $"No index can answer the query expression {call}. Contains supports neither DateTime nor a set that ignores case. Use a "
                + "range or a DateTimeOffset, or index a computed property that is in upper case.");
        }

        var parts = values.Cast<object?>().Select(value => Create(member, name, value)).ToArray();
        return new(GetName(member), name, SerializeExactly(parts.Select(part => part.Value)))
        {
            Exact = parts.Any(part => part.Exact is not null) ? SerializeExactly(parts.Select(part => part.Exact ?? part.Value)) : null,
        };
    }

    private string GetName(MemberExpression member) => prefix + QueryDocument.GetMemberName(member.Member, json);

    private QueryCondition TranslateStartsWith(MethodCallExpression call)
    {
        var isOrdinal = call.Arguments is [_] or [_, ConstantExpression { Value: StringComparison.Ordinal }];
        if (call.Method.DeclaringType != typeof(string) || call.Method.Name != nameof(string.StartsWith) || !isOrdinal
            || FindMember(call.Object!) is not { } member)
        {
            throw Unsupported(call);
        }

        return Create(member, QueryOperators.StartsWith, Evaluate(call.Arguments[0], call)?.ToString());
    }

    private QueryCondition TranslateFlag(Expression flag, bool value)
    {
        if (flag is MemberExpression { Member.Name: nameof(Nullable<>.HasValue), Expression: { } nullable } && FindMember(nullable) is { } optional)
        {
            return Create(optional, value ? QueryOperators.NotEqual : QueryOperators.Equal, value: null);
        }

        return Create(FindMember(flag) ?? throw Unsupported(flag), QueryOperators.Equal, value);
    }

    private QueryCondition Create(MemberExpression member, string name, object? value)
    {
        // The compiler compares enums as integers.
        var operand = value is not null && WithoutNullable(member.Type) is { IsEnum: true } type ? Enum.ToObject(type, value) : value;
        var condition = new QueryCondition(GetName(member), name, JsonSerializer.SerializeToElement(operand, json));
        if (operand is DateTime time)
        {
            // C# compares what the clock shows, and ignores the kind. The node needs the offset for stored local times.
            var clockTime = DateTime.SpecifyKind(time, DateTimeKind.Unspecified);
            var offset = TimeZoneInfo.Local.GetUtcOffset(time.Kind == DateTimeKind.Local ? time : clockTime);
            if (offset != TimeSpan.Zero)
            {
                return condition with { Exact = SerializeExactly(clockTime), UtcOffsetMinutes = (int)offset.TotalMinutes };
            }
        }

        // A converter may round the value. The node also reads every number as a decimal, which may have another converter.
        var isScalar = operand is string or (ValueType and not Enum) && JsonMembers.IsOfFramework(operand.GetType());
        return isScalar && json.Converters.Any(converter => converter is not JsonStringEnumConverter)
            ? condition with { Exact = SerializeExactly(operand) }
            : condition;
    }

    private MemberExpression? FindMember(Expression expression) => expression switch
    {
        UnaryExpression { NodeType: ExpressionType.Convert } conversion when IsWidening(conversion) => FindMember(conversion.Operand),
        MemberExpression member when member.Expression == state => member,
        MemberExpression { Member.Name: nameof(Nullable<>.Value), Expression: { } nullable } when Nullable.GetUnderlyingType(nullable.Type) is not null =>
            FindMember(nullable),
        _ => null,
    };

    private object? Evaluate(Expression value, Expression whole)
    {
        switch (value)
        {
            case ConstantExpression constant:
                return constant.Value;
            case MemberExpression { Expression: ConstantExpression closure, Member: FieldInfo variable }:
                return variable.GetValue(closure.Value);
        }

        var finder = new ParameterFinder(state);
        finder.Visit(value);
        return finder.IsFound
            ? throw Unsupported(whole)
            : Expression.Lambda<Func<object?>>(Expression.Convert(value, typeof(object))).Compile(preferInterpretation: true)();
    }

    private sealed class ParameterFinder(ParameterExpression wanted) : ExpressionVisitor
    {
        public bool IsFound { get; private set; }

        protected override Expression VisitParameter(ParameterExpression node)
        {
            IsFound |= node == wanted;
            return node;
        }
    }
}
