using Npgsql;
using NpgsqlTypes;

namespace Mesh.Storage.Postgres;

/// <summary>Runs statements whose parameters have the types of their values.</summary>
internal static class SqlCall
{
    /// <summary>Runs a statement, and returns what each of its rows gives.</summary>
    /// <exception cref="DatabaseException">It failed.</exception>
    public static Task<List<T>> QueryAsync<T>(
        this PostgresConnections connections, string sql, IReadOnlyList<object> values, Func<NpgsqlDataReader, T> read) => connections.RunAsync(
        sql,
        parameters =>
        {
            foreach (var value in values)
            {
                parameters.Add(CreateParameter(value));
            }
        },
        async rows =>
        {
            var results = new List<T>();
            while (await rows.ReadAsync().ConfigureAwait(false))
            {
                results.Add(read(rows));
            }

            return results;
        });

    /// <summary>
    /// Returns the parameter for a value. A time needs its type: with <c>Npgsql.EnableLegacyTimestampBehavior</c>, Npgsql would send a
    /// <c>timestamp</c>, which PostgreSQL reads in the time zone of the session.
    /// </summary>
    public static NpgsqlParameter CreateParameter(object value) => value switch
    {
        NpgsqlParameter parameter => parameter,
        DateTimeOffset time => CreateParameter(time.UtcDateTime),
        DateTime => new() { Value = value, NpgsqlDbType = NpgsqlDbType.TimestampTz },
        _ => new() { Value = value },
    };

    /// <summary>
    /// Returns an SQL expression for a JSON column that is null once the preceding rows have a total size, so that the server does not
    /// send more than a page. The size is the stored one, which needs no decompression.
    /// </summary>
    public static string UpToBytes(string column, string order, string maxBytes) =>
        $"case when coalesce(sum(pg_column_size({column})) over (order by {order} rows between unbounded preceding and 1 preceding), 0) "
        + $"< {maxBytes} then {column} end";
}
