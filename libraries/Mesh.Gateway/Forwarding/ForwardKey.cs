using System.Text;
using Mesh.Gateway.Http;
using Mesh.Upstreams;

namespace Mesh.Gateway.Forwarding;

/// <summary>Reads a request's key from the source that its upstream defines.</summary>
internal static class ForwardKey
{
    /// <summary>Reads the key.</summary>
    /// <param name="context">The request.</param>
    /// <param name="path">Its path at the upstream.</param>
    /// <param name="source">Where to look when there is no <c>Mesh-Key</c> header.</param>
    /// <param name="key">The key; null for none.</param>
    /// <returns>What is wrong with the key; null if nothing is.</returns>
    internal static GatewayFault? Read(HttpContext context, PathString path, KeySource source, out string? key)
    {
        if (RequestHeaders.ReadKey(context.Request.Headers[GatewayHeaders.Key], out key) is var fault
            && (fault ?? (object?)key) is not null)
        {
            return fault;
        }

        key = source.Kind switch
        {
            KeyKind.Header => Some(HeaderBytes.TextOf(context.Request.Headers[source.Name].ToString())),
            KeyKind.Cookie => Some(HeaderBytes.TextOf(context.Request.Cookies[source.Name] ?? string.Empty)),
            KeyKind.Path => source.InPath(path.Value),
            KeyKind.ClientAddress => context.Connection.RemoteIpAddress?.ToString(),
            _ => null,
        };
        return key is null ? null : KeySegment.FaultOfLength(Encoding.UTF8.GetByteCount(key));
    }

    private static string? Some(string? text) => string.IsNullOrEmpty(text) ? null : text;
}
