using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>How many connections a server allows a role in the store's database.</summary>
/// <param name="ServerConnections"><c>max_connections</c>, minus any reserved connections beyond <see cref="ConnectionShare.UsualReserve"/>.</param>
/// <param name="RoleConnections">The lower of the connection limits of the role and the database; null if neither applies.</param>
/// <param name="HasPooler">Whether Mesh's connections lead through a pooler.</param>
internal sealed record PostgresServerLimit(int ServerConnections, int? RoleConnections, bool HasPooler)
{
    /// <summary><c>reserved_connections</c> exists since PostgreSQL 16.</summary>
    private const string ServerColumns = """
        current_setting('max_connections')::int,
        current_setting('superuser_reserved_connections')::int + coalesce(current_setting('reserved_connections', true)::int, 0),
        pg_backend_pid()
        """;

    /// <summary>A limit of -1 means no limit, and PostgreSQL applies neither limit to a superuser.</summary>
    private const string RoleColumn = """
        (select least(nullif(rolconnlimit, -1), nullif(datconnlimit, -1)) from pg_catalog.pg_roles, pg_catalog.pg_database
         where rolname = coalesce($1, session_user::text) and datname = current_database() and not rolsuper)
        """;

    /// <summary>The lowest of the limits.</summary>
    public int Connections => Math.Min(ServerConnections, RoleConnections ?? ServerConnections);

    /// <summary>Reads the limits.</summary>
    /// <param name="session">A session of the store.</param>
    /// <param name="role">The role; null for that of the session.</param>
    /// <param name="readsCatalogs">Whether the limits of the role and the database are read too.</param>
    public static Task<PostgresServerLimit> ReadAsync(PostgresSession session, string? role, bool readsCatalogs) => session.RunPooledAsync(
        $"select {ServerColumns}, {(readsCatalogs ? RoleColumn : "$1::int")}",
        parameters => parameters.Add(new NpgsqlParameter<string?> { TypedValue = readsCatalogs ? role : null, DataTypeName = "text" }),
        async rows =>
        {
            await rows.ReadAsync().ConfigureAwait(false);
            var extraReserve = Math.Max(0, rows.GetInt32(1) - ConnectionShare.UsualReserve);
            var hasPooler = rows.GetInt32(2) != session.Connection.ProcessID; // a pooler invents the client's process ID
            return new PostgresServerLimit(rows.GetInt32(0) - extraReserve, rows.GetValue(3) as int?, hasPooler);
        },
        seconds: 0);
}
