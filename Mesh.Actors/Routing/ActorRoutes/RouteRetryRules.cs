using Mesh.Contracts;

namespace Mesh.Routing;

/// <summary>Decides whether a route repeats a call. Pure.</summary>
internal static class RouteRetryRules
{
    /// <summary>How long a call that may have run is repeated. A store recognizes a request ID for five minutes, and the last attempt needs time.</summary>
    public static readonly TimeSpan MaxUnknownTime = TimeSpan.FromMinutes(4);

    /// <summary>Returns whether a result is a failure of Mesh, of the store or of a deployment, and not the method's answer or a fault of the message.</summary>
    /// <param name="result">The result of an attempt.</param>
    /// <param name="isIdempotent">Whether a second attempt of a call that has run does no harm.</param>
    public static bool MayRepeat(in RequestResult result, bool isIdempotent) =>
        (result.Outcome is Outcome.Rejected or Outcome.Unreachable || (result.Outcome == Outcome.Unknown && isIdempotent))
        && (IsTransient(result.Reason) || NeedsOtherVersion(result.Reason))
        && RetryLaterRules.FindReason(result.Outcome, result.Reason, result.Detail) is null
        && result.Detail != RequestResults.Resetting.Detail;

    /// <summary>Returns whether a call may have crashed two nodes, or its method has used up its deadline.</summary>
    public static bool IsCausedByMessage(in RequestResult result, RouteAttempts attempts) =>
        attempts.Losses >= RetryPolicy.MaxLosses || (result.Reason == Reason.DeadlineExceeded && !attempts.WasDelayed);

    /// <summary>A durable message waits for these reasons too. Mesh cannot know whether another node has the method, or soon will.</summary>
    private static bool NeedsOtherVersion(Reason reason) => reason is Reason.UnknownMethod or Reason.ContextUnsupported;

    private static bool IsTransient(Reason reason) => reason is Reason.Overloaded or Reason.Draining or Reason.Expired or Reason.UnknownService
        or Reason.NoCandidate or Reason.NoLease or Reason.DeadlineExceeded or Reason.ConnectionLost or Reason.Cancelled or Reason.Moved
        or Reason.StoreUnavailable;
}
