using Mesh.Gateway.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Mesh.Gateway.Forwarding;

/// <summary>Determines the path and query that an instance is asked for: those of the request, byte for byte.</summary>
/// <remarks>
/// A proxy may not rewrite them (RFC 9112, 3.2.1), and the server's decoded path can't distinguish <c>%2F</c> from <c>%252F</c>. So the
/// suffix of the raw target that decodes to that path is used. There is none if an application or a proxy has rewritten it, or if dot
/// segments lead out of the part behind the upstream's name: then the path is forwarded as it is now.
/// </remarks>
internal static class ForwardTarget
{
    /// <summary>Bounds the search in long paths.</summary>
    private const int MaxPrefixSegments = 16;

    /// <summary>Returns the path and query for an instance.</summary>
    /// <param name="context">The request; its path is what the instance is asked for.</param>
    internal static string Of(HttpContext context)
    {
        var request = context.Request;
        var target = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        var path = SpellingOf(request.Path.Value ?? "/", PathOf(target)) ?? request.Path.ToUriComponent();
        return string.Concat(path.Length == 0 ? "/" : path, request.QueryString.Value);
    }

    /// <summary>Returns the end of an escaped path that means the given one.</summary>
    private static string? SpellingOf(string path, ReadOnlySpan<char> escaped)
    {
        for (var skipped = 0; skipped <= MaxPrefixSegments; skipped++)
        {
            if (Means(escaped, path))
            {
                return escaped.ToString();
            }

            if (escaped.IsEmpty)
            {
                return null;
            }

            var next = escaped[1..].IndexOf('/');
            escaped = next < 0 ? [] : escaped[(next + 1)..];
        }

        return null;
    }

    private static ReadOnlySpan<char> PathOf(ReadOnlySpan<char> target)
    {
        if (target is not ['/', ..])
        {
            var authority = target.IndexOf("://");
            target = authority < 0 ? [] : target[(authority + 3)..];
            var host = target.IndexOfAny('/', '?');
            target = host < 0 ? [] : target[host..];
        }

        var end = target.IndexOf('?');
        return end < 0 ? target : target[..end];
    }

    private static bool Means(ReadOnlySpan<char> escaped, string path) =>
        escaped.IsEmpty ? path == "/"
        : escaped.Length < path.Length ? false
        : escaped.Contains('%') || escaped.Contains("/.", StringComparison.Ordinal) ? Resolve(ServerPath.Decode(escaped.ToString())) == path
        : escaped.SequenceEqual(path);

    /// <summary>Removes dot segments, as servers do (RFC 3986, 5.2.4); null if they lead above the beginning of the path.</summary>
    private static string? Resolve(string? path)
    {
        if (path?.Contains("/.", StringComparison.Ordinal) != true)
        {
            return path;
        }

        var segments = path.Split('/');
        var kept = new List<string>(segments.Length);
        foreach (var segment in segments)
        {
            if (segment == ".." && kept.Count == 1)
            {
                return null;
            }

            if (segment == "..")
            {
                kept.RemoveAt(kept.Count - 1);
            }
            else if (segment != ".")
            {
                kept.Add(segment);
            }
        }

        if (segments[^1] is "." or "..")
        {
            kept.Add(string.Empty); // the directory itself
        }

        return string.Join('/', kept);
    }
}
