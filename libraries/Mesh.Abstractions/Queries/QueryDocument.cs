using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Mesh.TypedServices;

/// <summary>A query as it travels between nodes and over HTTP.</summary>
internal sealed record QueryDocument
{
    public const int DefaultLimit = 100;
    public const int MaxLimit = 1_000;

    /// <summary>An unknown member is an error, because a misspelled condition would otherwise return more keys.</summary>
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
        AllowDuplicateProperties = false,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    public string? KeyPrefix { get; init; }

    /// <summary>The conditions, which must all be true.</summary>
    public IReadOnlyList<QueryCondition>? Where { get; init; }

    /// <summary>An indexed member, or <see cref="OrderByKey"/>; null for the default order.</summary>
    public string? OrderBy { get; init; }

    public bool Descending { get; init; }

    /// <summary>The maximum number of keys in the page; null for <see cref="DefaultLimit"/>.</summary>
    public int? Limit { get; init; }

    public string? ContinuationToken { get; init; }

    /// <summary>Whether the result is the number of matching keys, instead of a page.</summary>
    public bool Count { get; init; }

    /// <summary>The JSON names of the members of the caller's type, if the node is to check that the state has one of them.</summary>
    public IReadOnlyList<string>? ExpectedMembers { get; init; }

    /// <summary>The value of <see cref="OrderBy"/> that orders by key.</summary>
    public static string OrderByKey => "$key";

    /// <summary>Returns the name of a member in queries, which is its name in JSON.</summary>
    public static string GetMemberName(MemberInfo member, JsonSerializerOptions json) =>
        member.GetCustomAttribute<JsonPropertyNameAttribute>()?.Name ?? json.PropertyNamingPolicy?.ConvertName(member.Name) ?? member.Name;

    /// <summary>Reads a query. An empty body is the query for all keys.</summary>
    /// <exception cref="JsonException">The JSON is not a query.</exception>
    public static QueryDocument Parse(ReadOnlySpan<byte> json) =>
        json.IsEmpty ? new() : JsonSerializer.Deserialize<QueryDocument>(json, Json) ?? throw new JsonException("The query is null.");

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, Json);
}

/// <summary>Compares an indexed member with a value.</summary>
/// <param name="Member">The member's name.</param>
/// <param name="Op">One of <see cref="QueryOperators"/>.</param>
/// <param name="Value">The value, in the application's JSON format.</param>
internal sealed record QueryCondition(string Member, string Op, JsonElement Value)
{
    /// <summary>The format of <see cref="Exact"/>.</summary>
    public static JsonSerializerOptions ExactJson { get; } = new() { NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals };

    /// <summary>Replaces <see cref="Value"/> if a converter or a time zone could change that value on its way to the node.</summary>
    public JsonElement? Exact { get; init; }

    /// <summary>The offset of the caller's time zone at the <see cref="DateTime"/> in <see cref="Exact"/>.</summary>
    public int UtcOffsetMinutes { get; init; }
}

/// <summary>The operators of conditions.</summary>
internal static class QueryOperators
{
    public const string Equal = "eq";
    public const string Less = "lt";
    public const string LessOrEqual = "le";
    public const string Greater = "gt";
    public const string GreaterOrEqual = "ge";
    public const string StartsWith = "startsWith";
    public const string NotEqual = "ne";

    /// <summary>Its value is an array.</summary>
    public const string In = "in";

    /// <summary>Its value is an array.</summary>
    public const string NotIn = "notIn";
}
