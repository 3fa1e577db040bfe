namespace Mesh.Faults.Overload;

/// <summary>The result of one case. Rates and failures cover the measured part of the overload.</summary>
/// <param name="Case">The case.</param>
/// <param name="OfferedShare">The share of the planned calls that were sent, in the whole case.</param>
/// <param name="Rate">Replies per second.</param>
/// <param name="NormalRate">Replies per second that the reference service reached meanwhile, at the same concurrency.</param>
/// <param name="Overloaded">Attempts that were rejected as overloaded.</param>
/// <param name="OtherFailures">Attempts that failed in another way.</param>
/// <param name="RejectedRuns">Attempts that were rejected as overloaded although their method began, in the whole case.</param>
/// <param name="RecoverySeconds">When the last slow or failed attempt was sent after the overload; null if there was no recovery.</param>
internal sealed record OverloadFigures(
    OverloadCase Case,
    double OfferedShare,
    double Rate,
    double NormalRate,
    int Overloaded,
    int OtherFailures,
    int RejectedRuns,
    double? RecoverySeconds)
{
    /// <summary>A call has normal latency if it takes at most so much longer than its method.</summary>
    private const double NormalDelaySeconds = 0.5;

    internal static OverloadFigures Compute(
        OverloadCase overload, double began, OverloadCaller caller, IEnumerable<CallAttempt> reference, HashSet<int> runs)
    {
        var attempts = caller.Attempts;
        var from = began + overload.LeadInSeconds;
        var until = from + overload.MeasuredSeconds;
        var measured = attempts.Where(attempt => IsMeasured(attempt.EndedAt)).ToList();
        var replyTimes = reference.Where(attempt => attempt.IsReplied).Select(attempt => attempt.EndedAt).Where(IsMeasured).ToList();
        var referenceRate = replyTimes.Count < 2 ? 0 : (replyTimes.Count - 1) / (replyTimes.Max() - replyTimes.Min());
        return new(
            overload,
            caller.OfferedShare,
            measured.Count(attempt => attempt.IsReplied) / (double)overload.MeasuredSeconds,
            referenceRate * overload.Service.Concurrency,
            measured.Count(attempt => attempt.IsOverloaded),
            measured.Count(attempt => !attempt.IsReplied && !attempt.IsOverloaded),
            attempts.Count(attempt => attempt.IsOverloaded && runs.Contains(attempt.Number)),
            FindRecovery(overload, until, attempts));

        bool IsMeasured(double time) => time >= from && time < until;
    }

    private static double? FindRecovery(OverloadCase overload, double overloadEnd, IReadOnlyCollection<CallAttempt> attempts)
    {
        var normalSeconds = (overload.Milliseconds / 1000.0) + NormalDelaySeconds;
        var lastSlow = attempts
            .Where(attempt => !attempt.IsReplied || attempt.EndedAt - attempt.SentAt > normalSeconds)
            .Select(attempt => attempt.SentAt)
            .Append(overloadEnd)
            .Max();
        return attempts.Any(attempt => attempt.SentAt > lastSlow + 1) ? lastSlow - overloadEnd : null;
    }
}
