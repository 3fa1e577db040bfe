using Microsoft.Net.Http.Headers;

namespace Mesh.Gateway.Access;

/// <summary>Finds the caller's token in a request: in <c>Proxy-Authorization</c>, or else in <c>Authorization</c>.</summary>
/// <remarks>The first header leaves the second to the upstream that a request is forwarded to.</remarks>
internal static class BearerToken
{
    private const string Scheme = "Bearer ";

    /// <summary>The token; null when there is none.</summary>
    internal static string? Of(HttpRequest request) =>
        request.Headers[HeaderOf(request)] is [{ } value] && value.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)
            ? value[Scheme.Length..].Trim()
            : null;

    /// <summary>Removes the token from an authenticated request, so that nothing behind the gateway receives it.</summary>
    internal static void Remove(HttpRequest request) => request.Headers.Remove(HeaderOf(request));

    private static string HeaderOf(HttpRequest request) => request.Headers.ContainsKey(HeaderNames.ProxyAuthorization)
        ? HeaderNames.ProxyAuthorization
        : HeaderNames.Authorization;
}
