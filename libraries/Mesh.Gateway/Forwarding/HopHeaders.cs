using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;

namespace Mesh.Gateway.Forwarding;

/// <summary>Removes the headers that are for one connection only, because <c>Connection</c> names them (RFC 9110, 7.6.1).</summary>
/// <remarks>
/// Where <c>close</c> or <c>keep-alive</c> appears beside header names, Kestrel keeps only that word, and those headers pass.
/// </remarks>
internal static class HopHeaders
{
    // Those that frame or route the message, and those that the forwarder handles itself.
    private static readonly HashSet<string> Kept = new(StringComparer.OrdinalIgnoreCase)
    {
        HeaderNames.Host, HeaderNames.ContentLength, HeaderNames.TransferEncoding, HeaderNames.TE, HeaderNames.Upgrade,
        HeaderNames.KeepAlive, "close",
    };

    /// <summary>Removes what a <c>Connection</c> header names.</summary>
    internal static void Drop(IHeaderDictionary headers, StringValues connection)
    {
        foreach (var name in connection.SelectMany(value => (value ?? string.Empty).Split(',', StringSplitOptions.TrimEntries)))
        {
            if (name.Length > 0 && !Kept.Contains(name))
            {
                headers.Remove(name);
            }
        }
    }
}
