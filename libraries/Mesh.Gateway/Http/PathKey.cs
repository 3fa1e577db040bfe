using System.Diagnostics.CodeAnalysis;
using System.Text;
using Microsoft.AspNetCore.Http.Features;

namespace Mesh.Gateway.Http;

/// <summary>Reads the key from the route that matched, so that a prefix, a rewritten path and a last slash make no difference.</summary>
/// <remarks>
/// Servers decode a path before it is routed, all of it but <c>%2F</c>. So <c>a%2Fb</c> and <c>a%252Fb</c> have one route value, and the
/// broken <c>%zz</c> has that of <c>%25zz</c>. Only for a value with a <c>%</c> the caller's spelling is looked up in the request's target.
/// </remarks>
internal static class PathKey
{
    private const string EscapedSlash = "%2F";
    private const string EscapedPercent = "%25";

    /// <summary>Reads the key of a request whose route has the parameter <c>key</c>.</summary>
    /// <param name="context">The request.</param>
    /// <param name="key">1 to 1,024 bytes of UTF-8.</param>
    /// <param name="fault">Otherwise what is wrong with it.</param>
    /// <param name="maxBytes">The longest key, where a route takes only shorter ones.</param>
    internal static bool TryRead(
        HttpContext context,
        [NotNullWhen(true)] out string? key,
        [NotNullWhen(false)] out GatewayFault? fault,
        int maxBytes = RequestKey.MaxBytes)
    {
        var value = (string)context.Request.RouteValues["key"]!;
        return value.Contains('%')
            ? TryDecode(value, context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget, out key, out fault, maxBytes)
            : TryTake(value, maxBytes, out key, out fault);
    }

    /// <summary>Decodes a route value that has a <c>%</c>. Never throws.</summary>
    /// <param name="value">The value.</param>
    /// <param name="target">The request's target as it was sent; empty where the server has none, as in tests.</param>
    /// <param name="key">1 to 1,024 bytes of UTF-8.</param>
    /// <param name="fault">Otherwise what is wrong with it.</param>
    /// <param name="maxBytes">The longest key, where a route takes only shorter ones.</param>
    internal static bool TryDecode(
        string value,
        string target,
        [NotNullWhen(true)] out string? key,
        [NotNullWhen(false)] out GatewayFault? fault,
        int maxBytes = RequestKey.MaxBytes)
    {
        var path = target.Split('?', 2)[0];
        string[] spellings = [.. path.Split('/').Where(segment => IsRoutedAs(segment, value)).Distinct()];
        return spellings switch
        {
            [var spelling] => KeySegment.TryDecode(spelling, out key, out fault, maxBytes),
            [] when !MayBeText(value, path) =>
                TryTake(value.Replace(EscapedSlash, "/", StringComparison.OrdinalIgnoreCase), maxBytes, out key, out fault),
            _ => Refuse(value, out key, out fault),
        };
    }

    private static bool TryTake(
        string value, int maxBytes, [NotNullWhen(true)] out string? key, [NotNullWhen(false)] out GatewayFault? fault)
    {
        fault = KeySegment.FaultOfLength(Encoding.UTF8.GetByteCount(value), maxBytes);
        key = fault is null ? value : null;
        return fault is null;
    }

    private static bool Refuse(string value, out string? key, out GatewayFault fault)
    {
        var shown = value.Length > 64 ? $"{value[..64]}…" : value;
        (key, fault) = (null, GatewayFault.Key(
            $"The key \"{shown}\" is ambiguous, because the path was rewritten before it reached the gateway: "
            + $"{EscapedSlash} could be a slash or these three characters. Pass the key on exactly as the caller sent it."));
        return false;
    }

    private static bool IsRoutedAs(string segment, string value) =>
        segment.Length >= value.Length && ServerPath.Decode($"/{segment}") is { } path && path.AsSpan(1).SequenceEqual(value);

    /// <summary>Whether a <c>%2F</c> in a value that no segment has can be text instead of a slash.</summary>
    private static bool MayBeText(string value, string path) =>
        value.Contains(EscapedSlash, StringComparison.OrdinalIgnoreCase) && path.Contains(EscapedPercent, StringComparison.Ordinal);
}
