using System.Collections.Immutable;
using System.Globalization;
using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>Translates the connection parameters of libpq into Npgsql's settings. Pure.</summary>
/// <remarks>A parameter is supported only if Mesh's connections can do what libpq documents. An empty value counts as no value.</remarks>
internal sealed class PostgresUrlParameters
{
    private const int MaxTimeoutSeconds = 1_024; // Npgsql's limit
    private const int MaxKeepaliveSeconds = 32_767; // the limit of Linux

    private readonly IReadOnlyDictionary<string, string> _values;
    private readonly NpgsqlConnectionStringBuilder _settings;

    private PostgresUrlParameters(IReadOnlyDictionary<string, string> values, NpgsqlConnectionStringBuilder settings) =>
        (_values, _settings) = (values, settings);

    /// <summary>The supported parameters. <see cref="PostgresUrl"/> applies <c>host</c> and <c>port</c>.</summary>
    public static ImmutableArray<string> Names { get; } =
    [
        "application_name", "channel_binding", "client_encoding", "connect_timeout", "dbname", "fallback_application_name", "gssencmode",
        "host", "keepalives", "keepalives_idle", "keepalives_interval", "krbsrvname", "options", "passfile", "password", "port",
        "require_auth", "sslcert", "sslkey", "sslmode", "sslnegotiation", "sslpassword", "sslrootcert", "target_session_attrs", "user",
    ];

    /// <summary>Adds the parameters to settings that already have their hosts.</summary>
    /// <exception cref="ArgumentException">A value is invalid. The message does not repeat the value.</exception>
    public static void Apply(IReadOnlyDictionary<string, string> values, NpgsqlConnectionStringBuilder settings)
    {
        var parameters = new PostgresUrlParameters(values, settings);
        parameters.ApplySession();
        parameters.ApplyAuthentication();
        parameters.ApplyEncryption();
        parameters.ApplyKeepalives();
    }

    private static ArgumentException CreateError(string name, string requirement) => new($"the parameter '{name}' must be {requirement}");

    private void ApplySession()
    {
        Set("Database", GetText("dbname"));
        Set("Application Name", GetText("application_name") ?? GetText("fallback_application_name"));
        Set("Options", GetText("options"));
        Set("Timeout", GetSeconds("connect_timeout", MaxTimeoutSeconds));
        Set(
            "Target Session Attributes",
            GetChoice("target_session_attrs", "any", "read-write", "read-only", "primary", "standby", "prefer-standby"));
        if (GetText("client_encoding")?.ToUpperInvariant() is not (null or "UTF8" or "UTF-8" or "UNICODE"))
        {
            throw CreateError("client_encoding", "UTF8");
        }
    }

    private void ApplyAuthentication()
    {
        Set("Username", GetText("user"));
        Set("Password", GetText("password"));
        Set("Passfile", GetText("passfile"));
        Set("Kerberos Service Name", GetText("krbsrvname"));
        var binding = GetChoice("channel_binding", "disable", "prefer", "require");
        Set("Channel Binding", binding);

        // Npgsql checks the binding only during SCRAM, and would send the password to a server that asks for another method.
        var methods = (GetText("require_auth") ?? (binding == "require" ? "scram-sha-256" : null))?.Split(',');
        try
        {
            Set("Require Auth", methods is null ? null : string.Join(',', methods.Select(TranslateMethod)));
        }
        catch (ArgumentException)
        {
            throw CreateError("require_auth", "a list of password, md5, gss, sspi, scram-sha-256 and none, with a '!' before all or none");
        }

        static string TranslateMethod(string method) => method.StartsWith('!') ? $"!{Translate(method[1..])}" : Translate(method);

        static string Translate(string method) => method switch
        {
            "password" => "Password",
            "md5" or "gss" or "sspi" => method.ToUpperInvariant(),
            "scram-sha-256" => "ScramSHA256",
            "none" => "None",
            _ => throw new ArgumentException("The method is unknown.", nameof(method)),
        };
    }

    private void ApplyEncryption()
    {
        var mode = GetChoice("sslmode", "disable", "allow", "prefer", "require", "verify-ca", "verify-full");
        var root = GetText("sslrootcert");
        if (root == "system")
        {
            mode = mode is null or "verify-full" ? "verify-full" : throw CreateError("sslmode", "verify-full if sslrootcert is system");
            root = null;
        }
        else if (root is not null && mode == "require")
        {
            mode = "verify-ca"; // libpq verifies the server in this case, while Npgsql would ignore the root certificate
        }

        Set("SSL Mode", mode?.Replace("-", "", StringComparison.Ordinal));
        Set("Root Certificate", root);
        Set("SSL Certificate", GetText("sslcert"));
        Set("SSL Key", GetText("sslkey"));
        Set("SSL Password", GetText("sslpassword"));
        Set("SSL Negotiation", GetChoice("sslnegotiation", "postgres", "direct"));
        Set("GSS Encryption Mode", GetChoice("gssencmode", "disable", "prefer", "require"));
    }

    private void ApplyKeepalives()
    {
        var isOff = GetChoice("keepalives", "0", "1") == "0";
        var idle = GetSeconds("keepalives_idle", MaxKeepaliveSeconds);
        var interval = GetSeconds("keepalives_interval", MaxKeepaliveSeconds);

        // libpq ignores these parameters for a Unix socket, on which Npgsql would fail. A time of 0 selects the default.
        if (!_settings.Host!.Split(',').Any(PostgresConnectionString.IsSocket))
        {
            Set("TCP Keepalive Time", isOff ? 0 : idle is 0 ? null : idle);
            Set("TCP Keepalive Interval", isOff || interval is 0 ? null : interval);
        }
    }

    private void Set(string keyword, object? value)
    {
        if (value is not null)
        {
            _settings[keyword] = value;
        }
    }

    private string? GetText(string name) => _values.GetValueOrDefault(name) is { Length: > 0 } value ? value : null;

    private string? GetChoice(string name, params string[] choices)
    {
        var value = GetText(name);
        return value is null || choices.Contains(value) ? value : throw CreateError(name, $"one of {string.Join(", ", choices)}");
    }

    /// <summary>As in libpq, a negative number counts as 0.</summary>
    private int? GetSeconds(string name, int maximum)
    {
        if (GetText(name) is not { } text)
        {
            return null;
        }

        return int.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out var seconds) && seconds <= maximum
            ? Math.Max(0, seconds)
            : throw CreateError(name, $"a whole number of seconds up to {maximum}");
    }
}
