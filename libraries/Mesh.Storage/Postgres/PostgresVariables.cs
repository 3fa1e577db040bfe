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
        if (!LeavesModeOpen(settings))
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

    /// <summary>Returns each variable that has no effect on a connection string or URL, with the reason and the remedy.</summary>
    public static IEnumerable<(string Variable, string Why)> FindIgnored(string given, Func<string, string?> environment)
    {
        if (TryParse(given) is not { } settings)
        {
            yield break; // opening the store reports it
        }

        var mode = FindDemandedMode(settings, environment);
        if (mode is not null && !PostgresUrl.IsUrl(given))
        {
            yield return (SslModeVariable, $"it applies only to a URL, so Mesh may connect without TLS. Add SSL Mode={mode} to the connection string.");
        }
        else if (mode is null && LeavesModeOpen(settings) && environment(SslModeVariable) is not (null or "" or "disable" or "allow" or "prefer"))
        {
            yield return (SslModeVariable, "its value is unknown, so Mesh may connect without TLS. To demand TLS, use require, verify-ca or verify-full.");
        }

        if (settings.Database is null && !string.IsNullOrEmpty(environment(DatabaseVariable)))
        {
            yield return (DatabaseVariable, "Mesh uses the database that has the user's name. Name the database in the connection string or the URL.");
        }
    }

    private static bool LeavesModeOpen(NpgsqlConnectionStringBuilder settings) =>
        !settings.ShouldSerialize("SSL Mode")
        && !(settings.Host ?? "").Split(',', StringSplitOptions.TrimEntries).All(PostgresConnectionString.IsSocket);

    private static NpgsqlConnectionStringBuilder? TryParse(string given)
    {
        try
        {
            return PostgresConnectionString.Parse(given);
        }
        catch (ArgumentException)
        {
            return null;
        }
    }
}
