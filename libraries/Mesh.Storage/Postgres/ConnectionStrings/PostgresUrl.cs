using System.Globalization;
using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>
/// Reads a connection URL of libpq, which Npgsql does not accept:
/// <c>postgresql://[user[:password]@][host[:port][,…]][/database][?name=value[&amp;…]]</c>.
/// </summary>
/// <remarks>
/// No error repeats a value. If a password lacks an escape, any part of the URL can be a piece of the password.
/// </remarks>
internal static partial class PostgresUrl
{
    private const string EscapeAdvice = "In a user name or a password, write '@' as %40, '/' as %2F, '?' as %3F, '&' as %26 and '%' as %25";

    /// <summary>Whether a text begins with one of the two schemes, after any white space.</summary>
    public static bool IsUrl(string? text) => text is not null && Scheme().IsMatch(text);

    /// <summary>Returns Npgsql's settings for a text for which <see cref="IsUrl"/> is true.</summary>
    /// <param name="url">The URL.</param>
    /// <param name="environment">Returns the value of an environment variable; null for no variables.</param>
    /// <exception cref="ArgumentException">The URL is invalid. The message continues a sentence, and has no password.</exception>
    public static NpgsqlConnectionStringBuilder Parse(string url, Func<string, string?>? environment = null)
    {
        var (address, query) = SplitAt(Scheme().Replace(url, "").TrimEnd(), '?');
        var (authority, database) = SplitAt(address, '/');

        // The password may have an unescaped '/' or '?'. The errors of a connection would then show a piece of the password.
        if ((database ?? query)?.Contains('@') == true)
        {
            throw new ArgumentException($"it has an '@' after the host. {EscapeAdvice}");
        }

        var at = authority.LastIndexOf('@');
        var (user, password) = SplitAt(authority[..Math.Max(0, at)], ':');
        var servers = authority[(at + 1)..].Split(',').Select(SplitServer).ToArray();
        var values = new Dictionary<string, string>
        {
            ["user"] = Decode(user),
            ["password"] = Decode(password),
            ["host"] = Decode(string.Join(',', servers.Select(server => server.Host))),
            ["port"] = Decode(string.Join(',', servers.Select(server => server.Port))),
            ["dbname"] = Decode(database),
        };
        AddQuery(values, query ?? "");
        if (environment is not null)
        {
            PostgresVariables.AddMissing(values, environment);
        }

        var settings = CreateForServers(values["host"].Split(','), values["port"].Split(','));
        PostgresUrlParameters.Apply(values, settings);
        return settings;
    }

    /// <summary>Hides each URL in a text that may have a password, also behind a prefix or with a driver's name in its scheme.</summary>
    public static string Redact(string text) => text.Contains("://", StringComparison.Ordinal)
        ? UrlInText().Replace(text, static url => MayHavePassword(url.Value) ? $"{url.Groups["scheme"]}[redacted]" : url.Value)
        : text;

    private static bool MayHavePassword(string text) => text.Contains('@') || text.Contains("password", StringComparison.OrdinalIgnoreCase);

    private static (string Before, string? After) SplitAt(string text, char separator) =>
        text.Split(separator, 2) is [var before, var after] ? (before, after) : (text, null);

    private static (string Host, string? Port) SplitServer(string server)
    {
        if (!server.StartsWith('['))
        {
            return SplitAt(server, ':');
        }

        return SplitAt(server[1..], ']') switch
        {
            (var host, "") => (host, null),
            (var host, [':', .. var port]) => (host, port),
            _ => throw new ArgumentException("an IPv6 address must have the form [::1] or [::1]:5432"),
        };
    }

    /// <summary>As in libpq, a parameter overrides the other parts of the URL, and any earlier parameter of the same name.</summary>
    private static void AddQuery(Dictionary<string, string> values, string query)
    {
        foreach (var (index, parameter) in query.Split('&', StringSplitOptions.RemoveEmptyEntries).Index())
        {
            var (escapedName, escapedValue) = SplitAt(parameter, '=');
            var (name, value) = (Decode(escapedName), Decode(escapedValue));
            if ((name, value) is ("ssl", "true")) // libpq accepts this form of JDBC
            {
                (name, value) = ("sslmode", "require");
            }

            var shown = MayHavePassword(query) ? $"number {index + 1}" : $"'{name}'";
            if (!PostgresUrlParameters.Names.Contains(name))
            {
                throw new ArgumentException(
                    $"the parameter {shown} is not supported. Remove the parameter, or use an Npgsql connection string. The supported "
                    + $"parameters are {string.Join(", ", PostgresUrlParameters.Names)}");
            }

            values[name] = escapedValue is not null ? value : throw new ArgumentException($"the parameter {shown} needs a '=' and a value");
        }
    }

    private static NpgsqlConnectionStringBuilder CreateForServers(string[] hosts, string[] portTexts)
    {
        if (hosts.Contains(""))
        {
            throw new ArgumentException("a host is missing. For a Unix socket, name its directory, as in ?host=/var/run/postgresql");
        }

        if (!hosts.All(IsHost))
        {
            throw new ArgumentException($"a host is not a name, an IP address or the directory of a Unix socket. {EscapeAdvice}");
        }

        var ports = portTexts.Select(ParsePort).ToArray();
        if (ports.Length != 1 && ports.Length != hosts.Length)
        {
            throw new ArgumentException($"it has {hosts.Length} hosts and {ports.Length} ports. Give one port, or one for each host");
        }

        if (ports.Distinct().ToArray() is [var common])
        {
            return new() { Host = string.Join(',', hosts), Port = common };
        }

        var servers = hosts.Zip(ports, (host, port) => host.Contains(':') ? $"[{host}]:{port}" : $"{host}:{port}");
        return new() { Host = string.Join(',', servers) };
    }

    private static bool IsHost(string host) =>
        PostgresConnectionString.IsSocket(host)
        || IPAddress.TryParse(host, out _)
        || host.All(letter => char.IsLetterOrDigit(letter) || letter is '.' or '-' or '_');

    private static int ParsePort(string text)
    {
        if (text.Length == 0)
        {
            return NpgsqlConnection.DefaultPort;
        }

        return ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port > 0
            ? port
            : throw new ArgumentException($"a port is not a number from 1 to 65535. Put an IPv6 address in brackets. {EscapeAdvice}");
    }

    /// <summary>Unlike <see cref="Uri.UnescapeDataString(string)"/>, refuses an invalid escape instead of keeping it.</summary>
    private static string Decode(string? text)
    {
        var escaped = Encoding.UTF8.GetBytes((text ?? "").Replace("+", "%2B", StringComparison.Ordinal)); // a '+' is not a space
        var bytes = WebUtility.UrlDecodeToBytes(escaped, 0, escaped.Length);
        return InvalidEscape().IsMatch(text ?? "") || !Utf8.IsValid(bytes)
            ? throw new ArgumentException($"a '%' does not begin a valid escape of a UTF-8 character. {EscapeAdvice}")
            : Encoding.UTF8.GetString(bytes);
    }

    [GeneratedRegex(@"\A\s*postgres(?:ql)?://", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Scheme();

    [GeneratedRegex("%(?:00|(?![0-9A-Fa-f]{2}))")]
    private static partial Regex InvalidEscape();

    // Whole lines of JSON are searched too, so the URL takes an escape whole, and ends with its string.
    [GeneratedRegex("""(?<scheme>postgres[a-z0-9+]{0,20}://)(?:[^\s"\\]|\\\S)+""", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex UrlInText();
}
