namespace Mesh.Storage;

/// <summary>Selects parked messages.</summary>
/// <param name="Service">The receiving service; null for all services.</param>
internal sealed record ParkedFilter(string? Service)
{
    /// <summary>An SQL condition for statements that select messages by number. It selects no index.</summary>
    public const string IsParked = "state = 'failed'";

    /// <summary>The receiving keys.</summary>
    public TextRange Keys { get; init; } = TextRange.All;

    /// <summary>The stored names of the methods; empty for all methods.</summary>
    public IReadOnlyList<string> Methods { get; init; } = [];

    /// <summary>The ASCII texts of which one must begin the stored name of the method; empty for all methods.</summary>
    public IReadOnlyList<string> MethodPrefixes { get; init; } = [];

    /// <summary>Returns the query for the numbers, for both databases, and the values of its parameters from <c>$1</c> on.</summary>
    public (string Sql, IReadOnlyList<string> Values) ToQuery(long limit)
    {
        var values = new List<string>();
        var conditions = new List<string> { Queries.RowSql.IsFailed };
        if (Service is not null)
        {
            conditions.Add($"service = {Bind(Service)}");
        }

        if (Keys.From.Length > 0)
        {
            conditions.Add($"key >= {Bind(Keys.From)}");
        }

        if (Keys.To is not null)
        {
            conditions.Add($"key < {Bind(Keys.To)}");
        }

        if (Methods.Count > 0)
        {
            conditions.Add($"method in ({string.Join(", ", Methods.Select(Bind))})");
        }

        if (MethodPrefixes.Count > 0)
        {
            var matches = MethodPrefixes.Select(prefix => $"substr(method, 1, {prefix.Length}) = {Bind(prefix)}");
            conditions.Add($"({string.Join(" or ", matches)})");
        }

        return ($"select seq from mesh_message where {string.Join(" and ", conditions)} order by service, key, seq limit {limit}", values);

        string Bind(string value)
        {
            values.Add(value);
            return $"${values.Count}";
        }
    }
}
