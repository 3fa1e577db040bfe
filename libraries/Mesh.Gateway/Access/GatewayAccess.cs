using Mesh.Administration;
using Mesh.Gateway.Configuration;

namespace Mesh.Gateway.Access;

/// <summary>Whether the gateway authenticates its callers, which depends on the current tokens.</summary>
internal sealed class GatewayAccess(GatewayOptions gateway, TokenStore tokens)
{
    private volatile bool _openWithTokens = gateway.IsOpen(anyTokens: true);
    private volatile bool _openWithoutTokens = gateway.IsOpen(anyTokens: false);

    /// <summary>Whether callers are not authenticated.</summary>
    internal bool IsOpen => tokens.IsEmpty ? _openWithoutTokens : _openWithTokens;

    /// <summary>
    /// Whether the gateway is open only because other machines can't reach it. A page in a browser of this machine could, so
    /// hosts are checked.
    /// </summary>
    internal bool GuardsHosts => gateway.Anonymous == Anonymous.Auto && IsOpen;

    /// <summary>Whether the gateway is part of an application that runs in the Development environment.</summary>
    internal bool IsInDevelopment { get; set; }

    /// <summary>The current limits of one caller.</summary>
    internal (int Rate, int Concurrency) Limits => (gateway.Limits.RateWhen(IsOpen), gateway.Limits.ConcurrencyWhen(IsOpen));

    /// <summary>Whether one caller currently has any limit.</summary>
    internal bool IsLimited => Limits is not (0, 0) || gateway.Limits.StreamsPerCaller > 0;

    /// <summary>Whether any caller has a token.</summary>
    internal bool HasTokens => !tokens.IsEmpty;

    /// <summary>Called when the server's address becomes known, if it was not known at the start.</summary>
    /// <param name="host">The IP address.</param>
    internal void ListensOn(string host)
    {
        var known = gateway with { Host = host };
        (_openWithTokens, _openWithoutTokens) = (known.IsOpen(anyTokens: true), known.IsOpen(anyTokens: false));
    }
}
