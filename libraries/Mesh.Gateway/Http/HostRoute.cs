using Mesh.Primitives;
using Mesh.Upstreams;

namespace Mesh.Gateway.Http;

/// <summary>Recognizes requests for upstreams by their host name, so that a client needs only the address of a proxy.</summary>
internal static class HostRoute
{
    /// <summary>Whether a request's host belongs to an upstream, or has the suffix of upstreams.</summary>
    internal static bool IsForUpstream(HttpContext context, UpstreamTable table) => IsUpstreamHost(context.Request.Host.Host, table);

    /// <summary>Whether a host name belongs to an upstream, or has the suffix of upstreams.</summary>
    internal static bool IsUpstreamHost(string host, UpstreamTable table) =>
        table.ByHost.ContainsKey(host) || HasSuffix(HostName.WithoutDot(host));

    /// <summary>Returns the name of the upstream that a request is for.</summary>
    internal static string UpstreamOf(HttpContext context)
    {
        var host = context.Request.Host.Host;
        var table = context.RequestServices.GetRequiredService<UpstreamRegistry>().Table;
        return table.ByHost.TryGetValue(host, out var routes) ? routes.Definition.Name : ServiceOf(host);
    }

    /// <summary>Returns the name of the upstream that a host name refers to.</summary>
    internal static string ServiceOf(string host)
    {
        var name = HostName.WithoutDot(host);
        return HasSuffix(name) ? name[..^UpstreamDefinition.HostSuffix.Length].ToString() : host;
    }

    private static bool HasSuffix(ReadOnlySpan<char> host) =>
        host.EndsWith(UpstreamDefinition.HostSuffix, StringComparison.OrdinalIgnoreCase);
}
