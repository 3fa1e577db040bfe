using Mesh.Contracts;

namespace Mesh.Routing;

/// <summary>How an attempt ended, as far as it counts for the load of its node.</summary>
internal enum LoadOutcome
{
    /// <summary>
    /// Says nothing about the node's health: rerouted, cancelled, connection lost, or rejected for the request's own faults.
    /// </summary>
    Withdrawn,

    /// <summary>The handler replied, or declined the input.</summary>
    Answered,

    /// <summary>The handler failed, or did not reply before the deadline.</summary>
    Failed,

    /// <summary>The node had no room for it: it is busy, not failing.</summary>
    Busy,
}

/// <summary>Converts answers to <see cref="LoadOutcome"/>.</summary>
internal static class LoadOutcomes
{
    public static LoadOutcome Of(in AttemptReply answer) => answer.Outcome switch
    {
        Outcome.Replied or Outcome.Refused => LoadOutcome.Answered,
        Outcome.HandlerFailed => LoadOutcome.Failed,
        Outcome.Rejected when answer.IsRetryLater => LoadOutcome.Answered,
        Outcome.Rejected when answer.Reason == Reason.Overloaded => LoadOutcome.Busy,
        _ => LoadOutcome.Withdrawn,
    };
}
