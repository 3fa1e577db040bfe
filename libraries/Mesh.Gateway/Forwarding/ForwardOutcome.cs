using Yarp.ReverseProxy.Forwarder;

namespace Mesh.Gateway.Forwarding;

/// <summary>Translates the end of a forwarded request into an outcome of the mesh. Pure.</summary>
internal static class ForwardOutcome
{
    /// <summary>Returns the outcome and its reason.</summary>
    /// <param name="error">The forwarder's error.</param>
    /// <param name="status">The response's status.</param>
    /// <param name="failure">The result of a request without a response; null where there was one.</param>
    /// <param name="isAborted">Whether the caller has disconnected.</param>
    internal static (Outcome Outcome, Reason Reason) Of(ForwarderError error, int status, RequestResult? failure, bool isAborted)
    {
        if (error == ForwarderError.None)
        {
            var (_, outcome, reason) = ResponseMeaning.Of(status);
            return (outcome, reason);
        }

        return failure is { } known ? (known.Outcome, known.Reason)
            : isAborted || error == ForwarderError.RequestBodyClient ? (Outcome.Unknown, Reason.Cancelled)
            : (Outcome.Unknown, Reason.ConnectionLost);
    }
}
