using System.Globalization;
using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>The statements that Mesh runs in a transaction of the application. They need no function or table of their own.</summary>
/// <remarks>
/// Plain SQL cannot raise an error, so these statements cast a text to a number. PostgreSQL quotes the text in its error.
/// </remarks>
internal static class ApplicationStatements
{
    /// <summary>Returns the schema of Mesh's tables and Mesh's search path, both quoted.</summary>
    public const string ReadLocation = """
        select relnamespace::regnamespace::text, array_to_string(array(select quote_ident(unnest(current_schemas(false)))), ',')
          from pg_class where oid = 'mesh_schema'::regclass
        """;

    /// <summary>
    /// Makes every <c>COMMIT</c> fail, because PostgreSQL runs the query of a holdable cursor when its transaction commits. The last batch
    /// closes the cursor first. That in turn fails if the application has ended the transaction, and has begun another one.
    /// </summary>
    public const string ForbidCommit = """
        declare mesh_commit cursor with hold for
        select ('Cannot commit: Mesh commits this transaction together with the key. Backend ' || pg_backend_pid())::int
        """;

    public const string AllowCommit = "close mesh_commit";

    /// <summary>Runs the application's deferred triggers before Mesh's settings apply, and before Mesh's rows are locked.</summary>
    public const string CheckConstraints = "set constraints all immediate";

    /// <summary>The last batch is never cancelled, so the server must limit those triggers.</summary>
    public const string LimitStatements = "select set_config('statement_timeout', $1, true)";

    /// <summary>PostgreSQL looks for the tables of a statement, and locks them, when it prepares the statement.</summary>
    public const string ApplySettingsToPrepare = "select set_config('search_path', $1, true), set_config('lock_timeout', '2s', true)";

    /// <summary>The result of the commit statement, which fails unless the key's row was updated.</summary>
    public const string Guard = $"(case count(*) when 1 then '1' else '{ClaimLostText}' end)::int";

    private const string ClaimLostText = "Mesh rolls back: the key was claimed or changed by another node";

    /// <summary>Applies Mesh's settings and search path until the transaction ends.</summary>
    public static readonly string ApplySettings = $"{PostgresStatements.SettingsOfTransaction}, set_config('search_path', $1, true)";

    /// <summary>
    /// Returns the IDs of the database and of the server's process, and whether the transaction is read-only. Also limits its idle time.
    /// </summary>
    public static string Identify(string schema) =>
        $"select (select id from {schema}.mesh_schema), pg_backend_pid(), current_setting('transaction_read_only')::bool, "
        + "set_config('idle_in_transaction_session_timeout', $1, true)";

    /// <summary>Appends the idle timeout and <see cref="ForbidCommit"/> to the first statements of a transaction.</summary>
    /// <remarks>
    /// EF Core finds the result of a statement by its position, so the additions come last, and return no rows. <c>SET</c> takes no
    /// parameter, so the timeout is in whole seconds, which keeps the number of different statements small.
    /// </remarks>
    public static string AppendOpening(string sql, TimeSpan timeLeft)
    {
        var seconds = (int)Math.Clamp(Math.Ceiling(timeLeft.TotalSeconds), 1, int.MaxValue / 1000);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{sql.AsSpan().TrimEnd().TrimEnd(';')};\nset local idle_in_transaction_session_timeout = '{seconds}s';\n{ForbidCommit}");
    }

    public static bool IsFromGuard(PostgresException error) =>
        error.SqlState == PostgresErrorCodes.InvalidTextRepresentation
            && error.MessageText.Contains(ClaimLostText, StringComparison.Ordinal);

    /// <summary>Formats a timeout in milliseconds. The minimum is one second, because zero would disable the timeout.</summary>
    public static string FormatTimeout(TimeSpan timeout) =>
        ((int)Math.Clamp(timeout.TotalMilliseconds, 1000, int.MaxValue)).ToString(CultureInfo.InvariantCulture);

    public static NpgsqlBatchCommand Create(string sql, string parameter) =>
        new(sql) { Parameters = { new NpgsqlParameter<string> { TypedValue = parameter } } };
}
