using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>The environment variables of libpq that Npgsql ignores, and on which the user of a connection string may rely. Pure.</summary>
internal static class PostgresVariables
{
    private const string SslModeVariable = "PGSSLMODE";
    private const string DatabaseVariable = "PGDATABASE";

    /// <summary>Returns the mode of TLS that <c>PGSSLMODE</c> demands of settings that have none; null if it demands nothing.</summary>
    /// <remarks>As in libpq, a Unix socket needs no TLS, and a root certificate makes <c>require</c> verify the server.</remarks>
    public static SslMode? FindDemandedMode(NpgsqlConnectionStringBuilder settings, Func<string, string?> environment)
    {
        if (settings.ShouldSerialize("SSL Mode") || !PostgresConnectionString.UsesTcp(settings))
        {
            return null;
        }

        return environment(SslModeVariable) switch
        {
            "require" => settings.RootCertificate is null ? SslMode.Require : SslMode.VerifyCA,
            "verify-ca" => SslMode.VerifyCA,
            "verify-full" => SslMode.VerifyFull,
            _ => null,
        };
    }

    /// <summary>Returns each variable that has no effect on a valid connection string or URL, with the reason and the remedy.</summary>
    public static IEnumerable<(string Variable, string Why)> FindIgnored(string given, Func<string, string?> environment)
    {
        var settings = PostgresConnectionString.Parse(given);
        if (!PostgresUrl.IsUrl(given) && FindDemandedMode(settings, environment) is { } mode)
        {
            yield return (SslModeVariable, $"it applies only to a URL, so Mesh may connect without TLS. Add SSL Mode={mode} to the connection string.");
        }

        if (settings.Database is null && !string.IsNullOrEmpty(environment(DatabaseVariable)))
        {
            yield return (DatabaseVariable, "Mesh uses the database that has the user's name. Name the database in the connection string or the URL.");
        }
    }
}
