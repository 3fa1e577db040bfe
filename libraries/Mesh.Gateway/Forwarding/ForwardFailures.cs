using System.Globalization;
using Yarp.ReverseProxy.Forwarder;

namespace Mesh.Gateway.Forwarding;

/// <summary>Creates the results of forwarded requests that got no response.</summary>
internal static class ForwardFailures
{
    internal static RequestResult NoInstanceLeft(ForwardedRequest request) => request switch
    {
        { Attempts: 0, IsFull: true } => Ended(request, Outcome.Rejected, Reason.Overloaded, string.Create(
            CultureInfo.InvariantCulture,
            $"Every instance of {Name(request)} has {request.Routes.Definition.MaxInFlight} requests in progress from this node, "
            + $"which is the max-in-flight limit. Retry later.")),
        { Attempts: 0 } => Ended(request, Outcome.Unreachable, Reason.NoCandidate, $"The upstream {Name(request)} has no instances."),
        { Losses: > 0 } => Ended(request, Outcome.Unknown, Reason.ConnectionLost,
            $"Every instance of {Name(request)} was tried. A connection was lost after the request was sent, so the request may have run."),
        _ => Ended(
            request, Outcome.Unreachable, Reason.NoCandidate,
                $"Every instance of {Name(request)} was tried, and none accepts connections."),
    };

    internal static RequestResult Overdue(ForwardedRequest request) => request.Attempts == 0
        ? Ended(request, Outcome.Rejected, Reason.Expired, "The deadline passed before the request was sent.")
        : Ended(request, Outcome.Unknown, Reason.DeadlineExceeded, string.Create(
            CultureInfo.InvariantCulture,
            $"Instance {request.Current?.Instance.Name} of {Name(request)} sent no response within the deadline of "
            + $"{request.Deadline.TotalMilliseconds:0} ms."));

    internal static RequestResult Lost(ForwardedRequest request, Attempt attempt, bool wasSent, Exception fault) => wasSent
        ? Ended(request, Outcome.Unknown, Reason.ConnectionLost,
            $"The connection to instance {attempt.Instance.Name} of {Name(request)} was lost after the request was sent: {fault.Message}")
        : Ended(request, Outcome.Unreachable, Reason.NoCandidate,
            $"Cannot connect to instance {attempt.Instance.Name} of {Name(request)}: {fault.Message}");

    internal static RequestResult Unreadable(ForwardedRequest request, Attempt attempt, Exception fault) =>
        Ended(request, Outcome.HandlerFailed, Reason.HandlerThrew,
            $"Instance {attempt.Instance.Name} of {Name(request)} sent a response that cannot be forwarded: {fault.Message}");

    internal static RequestResult Broken(ForwardedRequest request, ForwarderError error) =>
        Ended(request, Outcome.Unknown, Reason.ConnectionLost,
            $"The request to {Name(request)} was interrupted ({error}), and may have run.");

    private static string Name(ForwardedRequest request) => request.Routes.Name;

    private static RequestResult Ended(ForwardedRequest request, Outcome outcome, Reason reason, string detail) => new()
    {
        Outcome = outcome,
        Reason = reason,
        Detail = detail,
        Node = request.Current?.Instance.Name,
        Attempts = request.Attempts,
    };
}
