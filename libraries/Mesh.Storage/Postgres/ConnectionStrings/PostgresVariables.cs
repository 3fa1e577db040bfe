using System.Globalization;
using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>The environment variables of libpq that Npgsql ignores, and on which the user of a connection string may rely.</summary>
internal static class PostgresVariables
{
    private const string SslModeVariable = "PGSSLMODE";
    private const string DatabaseVariable = "PGDATABASE";

    /// <summary>Takes the port, the channel binding and the demands on TLS that a URL omits from the environment, as libpq does.</summary>
    /// <remarks>Npgsql reads <c>PGSSLROOTCERT</c> only in a mode that verifies, and reads none of the other variables.</remarks>
    /// <param name="values">The parameters of the URL, which always include <c>host</c> and <c>port</c>.</param>
    /// <param name="environment">Returns the value of an environment variable.</param>
    /// <exception cref="ArgumentException">A variable is invalid. The message continues a sentence.</exception>
    public static void AddMissing(Dictionary<string, string> values, Func<string, string?> environment)
    {
        if (Find("port", "PGPORT") is { } ports)
        {
            values["port"] = ports.Split(',').All(IsPort) ? ports : throw CreateError("port", "PGPORT", "a number from 1 to 65535");
        }

        if (Find("channel_binding", "PGCHANNELBINDING") is { } binding)
        {
            values["channel_binding"] = binding is "disable" or "prefer" or "require"
                ? binding
                : throw CreateError("channel_binding", "PGCHANNELBINDING", "disable, prefer or require");
        }

        if (UsesOnlySockets(values["host"]))
        {
            return;
        }

        if (Find("sslmode", SslModeVariable) is { } mode and not ("disable" or "allow" or "prefer"))
        {
            values["sslmode"] = mode is "require" or "verify-ca" or "verify-full"
                ? mode
                : throw CreateError("sslmode", SslModeVariable, "disable, allow, prefer, require, verify-ca or verify-full");
        }

        var root = Find("sslrootcert", "PGSSLROOTCERT");
        if (root == "system")
        {
            throw new ArgumentException(
                "Npgsql takes the value of PGSSLROOTCERT=system for a file. Remove that environment variable, and add sslrootcert=system to the URL");
        }

        if (values.GetValueOrDefault("sslmode") == "require" && IsMissing("sslrootcert") && (root ?? FindDefaultRoot(environment)) is { } file)
        {
            values["sslrootcert"] = file;
        }

        bool IsMissing(string parameter) => string.IsNullOrEmpty(values.GetValueOrDefault(parameter));

        string? Find(string parameter, string variable) => IsMissing(parameter) && environment(variable) is { Length: > 0 } value ? value : null;
    }

    /// <summary>Returns each variable that has no effect on a connection string or URL, with the reason and the remedy.</summary>
    public static IEnumerable<(string Variable, string Why)> FindIgnored(string given, Func<string, string?> environment)
    {
        if (TryParse(given) is not { } settings)
        {
            yield break; // opening the store reports it
        }

        var leavesModeOpen = !PostgresUrl.IsUrl(given) && !settings.ShouldSerialize("SSL Mode") && !UsesOnlySockets(settings.Host ?? "");
        if (leavesModeOpen && environment(SslModeVariable) is not (null or "" or "disable" or "allow" or "prefer"))
        {
            yield return (SslModeVariable, "it applies only to a URL, so Mesh may connect without TLS. Add SSL Mode to the connection string.");
        }

        if (settings.Database is null && !string.IsNullOrEmpty(environment(DatabaseVariable)))
        {
            yield return (DatabaseVariable, "Mesh uses the database that has the user's name. Name the database in the connection string or the URL.");
        }
    }

    private static bool IsPort(string text) => ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port > 0;

    /// <summary>As in libpq, a Unix socket needs no TLS.</summary>
    private static bool UsesOnlySockets(string hosts) => hosts.Split(',', StringSplitOptions.TrimEntries).All(PostgresConnectionString.IsSocket);

    /// <summary>Returns the root certificate that libpq uses if none is named; null if that file does not exist.</summary>
    private static string? FindDefaultRoot(Func<string, string?> environment)
    {
        var (variable, folder) = OperatingSystem.IsWindows() ? ("APPDATA", "postgresql") : ("HOME", ".postgresql");
        var file = environment(variable) is { Length: > 0 } home ? Path.Combine(home, folder, "root.crt") : null;
        return File.Exists(file) ? file : null;
    }

    private static ArgumentException CreateError(string parameter, string variable, string requirement) =>
        new($"it has no {parameter}, so the environment variable {variable} applies, which must be {requirement}");

    private static NpgsqlConnectionStringBuilder? TryParse(string given)
    {
        try
        {
            return PostgresConnectionString.Parse(given, static _ => null);
        }
        catch (ArgumentException)
        {
            return null;
        }
    }
}
