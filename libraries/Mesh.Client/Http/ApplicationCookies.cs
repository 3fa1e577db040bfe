using System.Net;

namespace Mesh.Client;

/// <summary>
/// Uses a cookie container only after the application has put a cookie into it, for example by signing in with another client. Until then,
/// the cookies of responses are dropped, because all callers would share them.
/// </summary>
internal sealed class ApplicationCookies(CookieContainer cookies) : DelegatingHandler
{
    private const string CookieHeader = "Cookie";

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
        cookies.Count > 0 && request.RequestUri is { } url
            ? SendWithCookiesAsync(request, url, cancellationToken)
            : base.SendAsync(request, cancellationToken);

    private async Task<HttpResponseMessage> SendWithCookiesAsync(HttpRequestMessage request, Uri url, CancellationToken cancellationToken)
    {
        string[] own = request.Headers.TryGetValues(CookieHeader, out var values) ? [.. values] : [];
        SetHeader(request, [.. own, cookies.GetCookieHeader(url)]);
        try
        {
            var response = await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
            foreach (var cookie in response.Headers.TryGetValues("Set-Cookie", out var received) ? received : [])
            {
                Store(url, cookie);
            }

            return response;
        }
        finally
        {
            SetHeader(request, own); // another handler may send the request again
        }
    }

    private static void SetHeader(HttpRequestMessage request, string[] values)
    {
        request.Headers.Remove(CookieHeader);
        if (string.Join("; ", values.Where(value => value.Length > 0)) is { Length: > 0 } header)
        {
            request.Headers.TryAddWithoutValidation(CookieHeader, header);
        }
    }

    private void Store(Uri url, string cookie)
    {
        try
        {
            cookies.SetCookies(url, cookie);
        }
        catch (CookieException)
        {
            // The handlers of .NET also ignore an invalid cookie.
        }
    }
}
