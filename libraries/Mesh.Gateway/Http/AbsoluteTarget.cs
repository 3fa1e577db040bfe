using Microsoft.AspNetCore.Http.Features;

namespace Mesh.Gateway.Http;

/// <summary>
/// Makes a path mean the same in both forms of a target, <c>/a%2Fb</c> and <c>http://host/a%2Fb</c>, which clients of a proxy send. In the
/// second one the server decodes escaped slashes, too, and a key with a slash would become a key and a method.
/// </summary>
internal static class AbsoluteTarget
{
    /// <summary>Restores the escaped slashes of a path. Must come before routing.</summary>
    internal static void Restore(HttpContext context)
    {
        var target = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        if (target is not ([] or ['/', ..]) && target.Contains("%2F", StringComparison.OrdinalIgnoreCase))
        {
            Restore(context.Request, target);
        }
    }

    private static void Restore(HttpRequest request, string target)
    {
        var prefix = request.PathBase.Value ?? string.Empty;
        if (Uri.TryCreate(target, UriKind.Absolute, out var address)
            && address.LocalPath == prefix + request.Path.Value // nobody has rewritten it
            && PathString.FromUriComponent(address).StartsWithSegments(request.PathBase, out var path))
        {
            request.Path = path;
        }
    }
}
