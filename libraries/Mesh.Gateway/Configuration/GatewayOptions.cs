using System.Collections.Immutable;
using System.Net;
using Mesh.Configuration;
using Mesh.Primitives;

namespace Mesh.Gateway.Configuration;

/// <summary>The <c>mesh.gateway</c> section.</summary>
/// <param name="Host">The IP address to listen on.</param>
/// <param name="Port">The port to listen on; 1 to 65,535.</param>
/// <param name="Http2Port">The port to listen on for HTTP/2 without TLS; 0 for none.</param>
internal sealed record GatewayOptions(string Host, int Port, int Http2Port)
{
    /// <summary>Whether anonymous callers are allowed.</summary>
    internal required Anonymous Anonymous { get; init; }

    /// <summary>The limits of one caller, and of all callers together.</summary>
    internal required GatewayLimits Limits { get; init; }

    /// <summary>Whether the dashboard is served at <c>/</c>.</summary>
    internal required bool Dashboard { get; init; }

    /// <summary>The share of traces that are recorded, 0 to 1, among those that begin here.</summary>
    internal required double TraceSample { get; init; }

    /// <summary>The JWTs that are accepted; null for none.</summary>
    internal JwtOptions? Jwt { get; init; }

    /// <summary>The certificate; null without TLS.</summary>
    internal TlsFiles? Tls { get; init; }

    /// <summary>Whether only this machine can reach the gateway.</summary>
    internal bool IsLoopback => IPAddress.TryParse(Host, out var address) && IPAddress.IsLoopback(address);

    /// <summary>The URL at which this machine reaches the gateway.</summary>
    internal Uri Url => UrlOf(IPAddress.TryParse(Host, out var address) switch
    {
        true when address!.Equals(IPAddress.Any) => IPAddress.Loopback.ToString(),
        true when address.Equals(IPAddress.IPv6Any) => IPAddress.IPv6Loopback.ToString(),
        _ => Host,
    });

    /// <summary>The URL with the address that the gateway listens on, for logs and reports; 0.0.0.0 is every address.</summary>
    internal Uri ListenUrl => UrlOf(Host);

    /// <summary>All ports that the gateway listens on.</summary>
    internal ImmutableArray<int> Ports => Http2Port > 0 ? [Port, Http2Port] : [Port];

    /// <summary>Whether callers are not authenticated.</summary>
    /// <param name="anyTokens">Whether any caller has a token.</param>
    internal bool IsOpen(bool anyTokens) => Anonymous switch
    {
        Anonymous.On => true,
        Anonymous.Auto => IsLoopback && Jwt is null && !anyTokens,
        _ => false,
    };

    private Uri UrlOf(string host) => new($"{(Tls is null ? "http" : "https")}://{(host.Contains(':') ? $"[{host}]" : host)}:{Port}/");

    internal static GatewayOptions Read(SettingsReader settings)
    {
        var gateway = Read(
            settings,
            NodeOptionsReader.ListenAddress(settings, "mesh.gateway.host"),
            settings.Number("mesh.gateway.port", 1, 65_535),
            settings.Number("mesh.gateway.http2-port", 0, 65_535));
        return gateway with { Tls = TlsFiles.Read(settings) };
    }

    /// <summary>Reads the settings of an embedded gateway, without the server's settings, which belong to the application.</summary>
    /// <param name="settings">The settings.</param>
    /// <param name="port">The port number in the names of the dashboard's cookies.</param>
    internal static GatewayOptions ReadEmbedded(SettingsReader settings, int port) =>
        Read(settings, IPAddress.Any.ToString(), port, http2Port: 0); // assumed public until the real address is known

    private static GatewayOptions Read(SettingsReader settings, string host, int port, int http2Port) => new(host, port, http2Port)
    {
        Anonymous = settings.Choice("mesh.gateway.anonymous", ["auto", "on", "off"]) switch
        {
            "on" => Anonymous.On,
            "off" => Anonymous.Off,
            _ => Anonymous.Auto,
        },
        Limits = GatewayLimits.Read(settings),
        Dashboard = settings.Flag("mesh.gateway.dashboard"),
        TraceSample = settings.Fraction("mesh.telemetry.traces.sample", 0, 1),
        Jwt = JwtOptions.Read(settings),
    };
}

/// <summary>Whether anonymous callers are allowed.</summary>
internal enum Anonymous
{
    /// <summary>On a loopback address, as long as there are no tokens and no JWTs are accepted.</summary>
    Auto,

    /// <summary>Always, with all permissions.</summary>
    On,

    /// <summary>Never.</summary>
    Off,
}
