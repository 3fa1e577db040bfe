using Mesh.Configuration;

namespace Mesh.Routing;

/// <summary>
/// Rejects invalid requests before anything is sent; each rejection shows the value found and the value wanted.
/// </summary>
internal static class Admission
{
    public static RequestResult? FaultOf(
        string service,
        ServiceRoutes? routes,
        string? key,
        int payloadBytes,
        TimeSpan deadline,
        string? requestId,
        RequestLimits limits)
    {
        if (key is not null && RequestKey.FaultOf(key) is { } fault)
        {
            return Rejected(Reason.InvalidKey, fault);
        }

        if (payloadBytes > limits.MaxPayloadBytes)
        {
            return Rejected(
                Reason.TooLarge, $"the payload has {payloadBytes} bytes; the limit is {limits.MaxPayloadBytes} (mesh.requests.max-payload).");
        }

        if (requestId is not null && !RequestOptions.IsRequestId(requestId))
        {
            return Rejected(
                Reason.InvalidRequestId,
                $"the request ID has {requestId.Length} characters; it must have 1 to {RequestOptions.MaxRequestIdLength} characters, all "
                + "of them visible ASCII.");
        }

        if (deadline <= TimeSpan.Zero || deadline > limits.MaxDeadline)
        {
            return Rejected(
                Reason.InvalidDeadline,
                $"the deadline is {deadline.TotalMilliseconds} ms; it must be above 0 and at most {limits.MaxDeadline.TotalMilliseconds} "
                + "ms (mesh.requests.max-deadline).");
        }

        return routes is null
            ? Rejected(
                Reason.UnknownService,
                $"no node in the cluster offers the service '{service}'. Check the name, and that a node with the service is running.")
            : null;
    }

    private static RequestResult Rejected(Reason reason, string detail) =>
        new() { Outcome = Outcome.Rejected, Reason = reason, Detail = detail };
}
