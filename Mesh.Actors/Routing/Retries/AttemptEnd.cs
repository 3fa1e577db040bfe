namespace Mesh.Routing;

/// <summary>The end of an attempt, with everything that the next step depends on.</summary>
/// <param name="Result">How the attempt ended.</param>
/// <param name="Outcome">The node's answer; only with <see cref="AttemptOutcome.Answered"/>.</param>
/// <param name="Reason">The reason for that outcome.</param>
/// <param name="Idempotent">Whether the request may run twice without harm.</param>
/// <param name="IsStrict">Whether only the key's owner may get the request.</param>
/// <param name="KeepsState">Whether the service keeps an actor for each key, whose state other nodes do not have.</param>
/// <param name="Spills">Whether another node may take the request when one is overloaded.</param>
/// <param name="Losses">Attempts that may have run and whose connection was lost, including this one.</param>
/// <param name="Retries">Retries made so far.</param>
internal readonly record struct AttemptEnd(
    AttemptOutcome Result,
    Outcome Outcome = default,
    Reason Reason = default,
    bool Idempotent = false,
    bool IsStrict = false,
    bool KeepsState = false,
    bool Spills = false,
    int Losses = 0,
    int Retries = 0)
{
    /// <summary>Whether the handler may have run in this attempt, as far as this node knows.</summary>
    public bool MayHaveRun => Result switch
    {
        AttemptOutcome.NeverSent => false,
        AttemptOutcome.Answered => Outcome is not (Outcome.Rejected or Outcome.Unreachable),
        _ => true,
    };
}
