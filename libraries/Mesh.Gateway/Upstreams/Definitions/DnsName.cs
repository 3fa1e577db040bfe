using System.Globalization;
using System.Text.RegularExpressions;

namespace Mesh.Upstreams;

/// <summary>A DNS name whose records are instances of an upstream: one entry of its <c>dns</c>.</summary>
/// <param name="Scheme"><c>http</c> or <c>https</c>.</param>
/// <param name="Host">The full name, in lower case and without a dot at its end.</param>
/// <param name="Port">The port of each address; null when SRV records supply it.</param>
internal sealed partial record DnsName(string Scheme, string Host, int? Port)
{
    /// <summary>The most names that an upstream may have.</summary>
    public const int MaxPerUpstream = 8;

    public const string Wanted =
        "an http:// or https:// URL with a DNS name (not an IP address) and an optional port, and without a path, query or user name";
    public const string WantedOfService =
        "an http:// URL without a port, because a name that begins with an underscore is an SRV name: the SRV records supply the ports, "
        + "and there is no host name for an https certificate to match";

    private const int MaxHostChars = 253;

    /// <summary>Whether SRV records are queried, which supply ports and weights.</summary>
    public bool IsService => Port is null;

    /// <summary>
    /// Parses a name such as <c>http://orders.internal:8080</c> or <c>http://_http._tcp.orders.internal</c>. Returns null, and
    /// what is wanted, when the text is invalid.
    /// </summary>
    public static DnsName? Parse(string text, out string wanted)
    {
        var match = Form().Match(text);
        var isService = match.Groups["host"].Value.StartsWith('_');
        wanted = isService ? WantedOfService : Wanted;
        if (!match.Success || match.Groups["host"].Length > MaxHostChars)
        {
            return null;
        }

        var (scheme, host, port) = (match.Groups["scheme"].Value, match.Groups["host"].Value.ToLowerInvariant(), match.Groups["port"]);
        if (isService)
        {
            return port.Success || scheme != Uri.UriSchemeHttp ? null : new(scheme, host, null);
        }

        var number = port.Success ? int.Parse(port.ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture) : PortOf(scheme);
        return number is >= 1 and <= 65_535 && FitsUrl(host) ? new(scheme, host, number) : null;
    }

    /// <summary>
    /// Whether a DNS record may point to this name. An invalid one can't be queried, nor appear in a <c>Host</c> header.
    /// </summary>
    public static bool IsHost(string host) => Parse($"{Uri.UriSchemeHttp}://{host}", out _)?.Host == host && FitsUrl(host);

    /// <summary>
    /// The authority that instances are addressed by: the host, with the port unless it is the scheme's default.
    /// </summary>
    public string AuthorityOf(ResolvedServer server) =>
        server.Port == PortOf(Scheme) ? server.Host : string.Create(CultureInfo.InvariantCulture, $"{server.Host}:{server.Port}");

    /// <summary>The canonical form, however the name was written.</summary>
    public override string ToString() =>
        Port is not { } port || port == PortOf(Scheme)
            ? $"{Scheme}://{Host}"
            : string.Create(CultureInfo.InvariantCulture, $"{Scheme}://{Host}:{port}");

    // DNS allows some names that URLs do not, such as a label that is a single underscore.
    private static bool FitsUrl(string host) => Uri.TryCreate($"{Uri.UriSchemeHttp}://{host}/", UriKind.Absolute, out _);

    private static int PortOf(string scheme) => scheme == Uri.UriSchemeHttp ? 80 : 443;

    // The last label must have a letter: otherwise it would be an IPv4 address, which can be written in many ways.
    [GeneratedRegex(
        @"^(?<scheme>https?)://(?<host>(?:[A-Za-z0-9_](?:[A-Za-z0-9_\-]{0,61}[A-Za-z0-9_])?\.)*"
        + @"(?=[0-9\-]*[A-Za-z_])[A-Za-z0-9_](?:[A-Za-z0-9_\-]{0,61}[A-Za-z0-9_])?)\.?(?::(?<port>[0-9]{1,5}))?/?\z")]
    private static partial Regex Form();
}
