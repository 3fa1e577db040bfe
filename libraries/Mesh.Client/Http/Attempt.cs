using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Mesh.Contracts;
using Mesh.Primitives;

namespace Mesh.Client;

/// <summary>How one HTTP request to a gateway has ended.</summary>
/// <param name="Result">The result in the terms of a node.</param>
/// <param name="Code">The error code of a failure that is not a refusal; null for the name of the reason.</param>
internal readonly record struct Attempt(RequestResult Result, string? Code = null)
{
    /// <summary>The code for a response that does not come from a gateway.</summary>
    public const string NotAGateway = "not-a-gateway";

    /// <summary>Whether the gateway, or the way to it, has failed, so that another gateway may succeed.</summary>
    public bool IsGatewayFailure => Result switch
    {
        { Outcome: Outcome.Unreachable } or { Outcome: Outcome.Rejected, Reason: Reason.Draining } => true,
        { Outcome: Outcome.Unknown } => Result.Reason is not (Reason.DeadlineExceeded or Reason.NotRepeatable),
        _ => false,
    };

    public static Attempt Create(Outcome outcome, Reason reason, string detail, string? code = null) =>
        new(new() { Outcome = outcome, Reason = reason, Detail = detail }, code);

    /// <summary>Whether an exception is a failure of the network, and not of the application's own handlers.</summary>
    public static bool IsNetworkFailure(Exception exception) =>
        exception is HttpRequestException or IOException or SocketException or OperationCanceledException { InnerException: TimeoutException };

    /// <summary>Whether an exception shows that no connection was established.</summary>
    /// <remarks>SocketsHttpHandler reports its ConnectTimeout as a cancellation. Other handlers may do so for other timeouts.</remarks>
    public static bool WasNotSent(Exception exception) => exception is HttpRequestException
    {
        HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError or HttpRequestError.SecureConnectionError,
    } || exception.InnerException?.Message.Contains("ConnectTimeout", StringComparison.Ordinal) == true;

    /// <summary>Describes a request that a handler has changed into a GET. A gateway runs only read-only methods for a GET.</summary>
    public static Attempt FromRedirect(Uri gateway) => Create(
        Outcome.Rejected,
        Reason.UnknownService,
        $"{gateway} redirected the request, which lost its arguments. Pass the final URL to UseGateways.",
        NotAGateway);

    public static Attempt FromException(Uri gateway, Exception exception)
    {
        var cause = exception.GetBaseException().Message.TrimEnd('.');
        return WasNotSent(exception)
            ? Create(Outcome.Unreachable, Reason.NoCandidate, $"cannot connect to the gateway {gateway}: {cause}.")
            : Create(Outcome.Unknown, Reason.ConnectionLost, $"the connection to the gateway {gateway} was lost: {cause}. The request may have run.");
    }

    public static async Task<Attempt> FromResponseAsync(Uri gateway, HttpResponseMessage response, CancellationToken cancellationToken)
    {
        var body = await response.Content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false);
        if (response.IsSuccessStatusCode && response.Headers.Contains("Mesh-Attempts"))
        {
            return new(new() { Outcome = Outcome.Replied, Payload = body });
        }

        var attempt = ReadProblem(body, response.StatusCode) ?? FromStatus(gateway, response.StatusCode);
        return attempt with { Result = attempt.Result with { RetryAfter = response.Headers.RetryAfter?.Delta } };
    }

    /// <summary>Returns the exception for a failure.</summary>
    /// <param name="call">See <see cref="MeshException.Call"/>.</param>
    public MeshException ToException(string call) => MeshException.Of(call, Result, code: Code);

    /// <summary>Reads the problem details of a gateway; null for any other body.</summary>
    private static Attempt? ReadProblem(byte[] body, HttpStatusCode status)
    {
        Problem? problem;
        try
        {
            problem = JsonSerializer.Deserialize<Problem>(body, JsonSerializerOptions.Web);
        }
        catch (JsonException)
        {
            return null;
        }

        if (problem is not { Code: { } code, Detail: { } detail } || EnumNames.Parse<Outcome>(problem.Outcome) is not { } outcome
            || outcome == Outcome.Replied || !ErrorText.IsCode(code))
        {
            return null;
        }

        var reason = EnumNames.Parse<Reason>(problem.Reason) ?? GetReason(status);
        var result = new RequestResult
        {
            Outcome = outcome,
            Reason = reason,
            Detail = outcome == Outcome.Refused ? ErrorText.Join(code, detail) : detail,
            Payload = problem.Details is { } details ? JsonSerializer.SerializeToUtf8Bytes(details) : default,
        };
        return new(result, code);
    }

    /// <summary>Describes a response that comes from a proxy or from the application around the gateway.</summary>
    private static Attempt FromStatus(Uri gateway, HttpStatusCode status)
    {
        var answer = $"{gateway} answered with status {(int)status}";
        return (int)status switch
        {
            401 => Create(Outcome.Rejected, Reason.Unauthenticated, $"{answer}. Set a valid token with UseToken."),
            403 => Create(Outcome.Rejected, Reason.Forbidden, $"{answer}. The token does not allow this request."),
            413 or 429 => Create(Outcome.Rejected, GetReason(status), $"{answer}."),
            >= 500 => Create(Outcome.Unknown, Reason.ConnectionLost, $"{answer}. The request may have run."),
            >= 300 and < 400 => Create(
                Outcome.Rejected,
                Reason.UnknownService,
                $"{answer}, but the client follows no redirects. Pass the final URL to UseGateways, and check the token.",
                NotAGateway),
            _ => Create(
                Outcome.Rejected,
                Reason.UnknownService,
                $"{answer}, which is not a response of a Mesh gateway. Check the URL, including its scheme and the prefix of MapMesh.",
                NotAGateway),
        };
    }

    /// <summary>Returns the closest reason for an error that only HTTP has.</summary>
    private static Reason GetReason(HttpStatusCode status) => (int)status switch
    {
        401 => Reason.Unauthenticated,
        403 => Reason.Forbidden,
        404 => Reason.UnknownService,
        413 => Reason.TooLarge,
        429 => Reason.Overloaded,
        503 => Reason.Draining,
        >= 500 => Reason.ConnectionLost,
        _ => Reason.Malformed,
    };

    private sealed record Problem(string? Detail, string? Outcome, string? Reason, string? Code, JsonElement? Details);
}
