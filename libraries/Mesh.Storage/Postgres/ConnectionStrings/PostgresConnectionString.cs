using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>Completes a connection string with defaults for a store; explicit settings take precedence.</summary>
internal static class PostgresConnectionString
{
    /// <summary>
    /// Requests use at most 10 connections at a time. Background jobs, exports and imports take turns with them if the pool is exhausted.
    /// The server ends statements after 5 s by itself.
    /// </summary>
    private const string Defaults =
        "Application Name=mesh;Maximum Pool Size=11;Connection Idle Lifetime=30;Timeout=5;Command Timeout=6;";

    /// <summary>
    /// Firewalls and load balancers drop quiet connections, some silently. Npgsql's own <c>Keepalive</c> would block a pool thread for each
    /// idle connection while the server is silent. A Unix socket does not know these settings.
    /// </summary>
    private const string TcpDefaults = "Tcp Keepalive Time=15;Tcp Keepalive Interval=5;";

    /// <summary>Whether the user has chosen a size for the pool. <c>ContainsKey</c> would be true for every valid keyword.</summary>
    public static bool SetsPoolSize(string given)
    {
        var settings = Parse(given);
        return settings.ShouldSerialize("Maximum Pool Size") || settings.MinPoolSize > 0;
    }

    /// <summary>Whether a host is the directory of a Unix socket.</summary>
    public static bool IsSocket(string host) => host is ['/' or '@', ..];

    /// <summary>Reads an Npgsql connection string, or a <see cref="PostgresUrl"/>.</summary>
    /// <param name="given">The text.</param>
    /// <param name="environment">Returns the value of an environment variable; null for the variables of the process.</param>
    /// <exception cref="ArgumentException">The text is neither.</exception>
    public static NpgsqlConnectionStringBuilder Parse(string given, Func<string, string?>? environment = null)
    {
        if (PostgresUrl.IsUrl(given))
        {
            return PostgresUrl.Parse(given, environment ?? Environment.GetEnvironmentVariable);
        }

        try
        {
            return new(given);
        }
        catch (ArgumentException) when (given.Contains("://", StringComparison.Ordinal))
        {
            // Npgsql takes the start of a URL for a keyword, and repeats that keyword with the password in it.
            throw new ArgumentException("a URL must begin with postgresql:// or postgres://, without quotes or a prefix");
        }
    }

    /// <summary>
    /// Returns all settings, and which kind of host is wanted. That is passed to Npgsql separately, since a single host may be a standby.
    /// </summary>
    /// <param name="given">The user's connection string or URL.</param>
    /// <param name="triesGss">Whether GSS encryption is tried if the connection string names no mode. See <see cref="Gssapi"/>.</param>
    /// <param name="environment">Returns the value of an environment variable; null for the variables of the process.</param>
    /// <exception cref="ArgumentException">It is no connection string.</exception>
    public static (NpgsqlConnectionStringBuilder Settings, TargetSessionAttributes Target) Complete(
        string given, bool triesGss = true, Func<string, string?>? environment = null)
    {
        var parsed = Parse(given, environment);
        var isTcp = !(parsed.Host?.Split(',', StringSplitOptions.TrimEntries) ?? []).Any(IsSocket);
        var defaults = Defaults + (isTcp ? TcpDefaults : "") + (triesGss ? "" : "GSS Encryption Mode=Disable;");
        var settings = new NpgsqlConnectionStringBuilder(defaults + (PostgresUrl.IsUrl(given) ? parsed.ConnectionString : given))
        {
            NoResetOnClose = true, // the settings of a connection stay
            MaxAutoPrepare = 0, // a statement that fails while Npgsql prepares it by itself stays broken
            Enlist = false, // a commit is no part of a transaction that its caller has open
        };

        // Npgsql would reject explicit settings that conflict with the defaults above.
        settings.MaxPoolSize = Math.Max(settings.MaxPoolSize, settings.MinPoolSize);
        settings.ConnectionIdleLifetime = Math.Max(settings.ConnectionIdleLifetime, settings.ConnectionPruningInterval);
        settings.TcpKeepAliveInterval = settings.TcpKeepAliveTime == 0 ? 0 : settings.TcpKeepAliveInterval;

        var target = settings.TargetSessionAttributes?.Replace("-", "", StringComparison.Ordinal)
            ?? nameof(TargetSessionAttributes.Primary);
        settings.TargetSessionAttributes = null;
        return (settings, Enum.Parse<TargetSessionAttributes>(target, ignoreCase: true));
    }
}
