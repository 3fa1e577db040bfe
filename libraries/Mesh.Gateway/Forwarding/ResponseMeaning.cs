using Mesh.Routing;

namespace Mesh.Gateway.Forwarding;

/// <summary>Translates the status of a response into an outcome of the mesh. Pure.</summary>
internal static class ResponseMeaning
{
    /// <summary>Returns how the attempt counts for its instance, and the outcome and reason of an equivalent reply.</summary>
    /// <remarks>
    /// Errors of the client are not the instance's: only a status that means a failed or overloaded server is retried elsewhere.
    /// 501 and 505 would be the same elsewhere.
    /// </remarks>
    internal static (LoadOutcome End, Outcome Outcome, Reason Reason) Of(int status) => status switch
    {
        429 => (LoadOutcome.Busy, Outcome.Rejected, Reason.Overloaded),
        500 or 502 or 503 or 504 => (LoadOutcome.Failed, Outcome.HandlerFailed, Reason.HandlerThrew),
        _ => (LoadOutcome.Answered, Outcome.Replied, Reason.None),
    };
}
