using Mesh.Storage.Postgres;

namespace Mesh.Hosting;

/// <summary>The parts of a PostgreSQL connection string that decide which tables it reaches. It has no password.</summary>
/// <param name="Database">The name of the database, with its host and port.</param>
/// <param name="Role">The user name. It selects the schema <c>$user</c>, and a pooler can choose the server by it.</param>
/// <param name="SearchPath">The schemas; null for the role's default.</param>
/// <param name="Options">The server options, which can also set the search path.</param>
internal sealed record StoreAddress(string Database, string? Role, string? SearchPath, string? Options)
{
    public static StoreAddress? Parse(PostgresTarget target) =>
        Parse(target.Access.DataSource?.ConnectionString ?? target.ConnectionString);

    /// <summary>Returns null for any text that is neither an Npgsql connection string nor a PostgreSQL URL.</summary>
    public static StoreAddress? Parse(string? connectionString)
    {
        if (connectionString is null || !(connectionString.Contains('=') || PostgresUrl.IsUrl(connectionString)))
        {
            return null;
        }

        try
        {
            var settings = PostgresConnectionString.Parse(connectionString);
            var database = $"{settings.Database ?? settings.Username} at {settings.Host}:{settings.Port}";
            return string.IsNullOrEmpty(settings.Host) ? null : new(database, settings.Username, settings.SearchPath, settings.Options);
        }
        catch (Exception exception) when (exception is ArgumentException or FormatException or OverflowException)
        {
            return null;
        }
    }

    /// <summary>Whether another address is this address, with at most the parts added that this address omits.</summary>
    public bool Includes(StoreAddress other) =>
        other == new StoreAddress(Database, Role ?? other.Role, SearchPath ?? other.SearchPath, Options ?? other.Options);

    /// <summary>Whether the search path continues with a schema of another address. Mesh uses the tables of any schema on the path.</summary>
    public bool FallsBackTo(StoreAddress other) => Database == other.Database && GetSchemas().Skip(1).Contains(other.GetSchemas()[0]);

    /// <summary>Whether the schema of another address is anywhere on the search path.</summary>
    public bool Reaches(StoreAddress other) => Database == other.Database && GetSchemas().Contains(other.GetSchemas()[0]);

    public override string ToString() =>
        Database + (Role is null ? "" : $", role {Role}") + (SearchPath is null ? "" : $", schema {SearchPath}");

    private string[] GetSchemas() =>
    [
        .. (SearchPath ?? "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .Select(schema => schema.StartsWith('"') ? schema.Trim('"') : schema.ToLowerInvariant())
            .Where(schema => schema != "$user")
            .DefaultIfEmpty("public"),
    ];
}
