using System.Net.Http.Headers;
using Microsoft.Extensions.Logging;

namespace Mesh.Client;

/// <summary>What the calls and the listeners of a client share: the HTTP client, the token and the gateways. Thread-safe.</summary>
internal sealed class GatewayConnection(
    Func<HttpClient> createClient, Func<CancellationToken, ValueTask<string>>? getToken, GatewayList gateways, TimeProvider clock, ILogger log)
{
    public GatewayList Gateways => gateways;

    public TimeProvider Clock => clock;

    /// <summary>Returns why a key cannot be sent to a gateway; null if it can.</summary>
    public static string? ValidateKey(string key)
    {
        if (key is "." or ".." || key.Contains('\0', StringComparison.Ordinal))
        {
            return "a key in a URL cannot be \".\" or \"..\", and cannot contain U+0000. Use another key.";
        }

        return RequestKey.FaultOf(key);
    }

    /// <summary>Adds the token to a request. Returns the failure if the token cannot be sent, and otherwise null.</summary>
    public async Task<Attempt?> AuthorizeAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // A token that was read from a file often ends with a line break.
        var token = getToken is null ? null : (await getToken(cancellationToken).ConfigureAwait(false))?.Trim();
        if (string.IsNullOrEmpty(token))
        {
            return null;
        }

        if (token.AsSpan().ContainsAnyExceptInRange(' ', '~'))
        {
            return Attempt.Create(
                Outcome.Rejected, Reason.Unauthenticated, "the token has a character that is not printable ASCII. Check what UseToken sets.");
        }

        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        return null;
    }

    public Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, HttpCompletionOption completion, CancellationToken cancellationToken) =>
        createClient().SendAsync(request, completion, cancellationToken);

    public void OnFailed(Uri gateway, string cause)
    {
        if (gateways.OnFailed(gateway))
        {
            log.RequestToGatewayFailed(gateway, cause);
        }
    }
}
