namespace Mesh.Gateway.Dashboard.Access;

/// <summary>
/// Security headers of every response: browsers load and run only the dashboard's own files, and show it in no other page.
/// </summary>
internal static class PageHeaders
{
    /// <summary>The content security policy.</summary>
    internal const string Policy =
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; form-action 'self'; "
        + "base-uri 'self'; frame-ancestors 'none'";

    internal static Task AddAsync(HttpContext context, RequestDelegate next)
    {
        var headers = context.Response.Headers;
        headers.ContentSecurityPolicy = Policy;
        headers.XContentTypeOptions = "nosniff";
        headers["Referrer-Policy"] = "no-referrer";
        headers["Cross-Origin-Opener-Policy"] = "same-origin";
        headers.CacheControl = "no-cache, no-store"; // the value that antiforgery requires
        return next(context);
    }
}
