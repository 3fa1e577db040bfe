using Mesh.Configuration;

namespace Mesh.Routing;

/// <summary>Decides what follows the end of an attempt. Pure.</summary>
/// <remarks>
/// Two rules take precedence: a request that may have run is sent again only if it is idempotent, and a request that has lost two
/// connections is not sent again, because it may be what brought their nodes down.
/// </remarks>
internal static class RetryPolicy
{
    /// <summary>A request that has lost this many connections is not sent again.</summary>
    public const int MaxLosses = 2;

    /// <summary>With the default backoff, the longest pause after a discarded run is 4 s.</summary>
    private const int MaxDoublingsAfterDiscard = 4;

    /// <summary>The least time that an answer is given to arrive.</summary>
    private static readonly TimeSpan TimeForAnswer = TimeSpan.FromMilliseconds(10);

    public static NextStep Judge(in AttemptEnd end, RetryOptions options)
    {
        if (end.MayHaveRun && !end.Idempotent)
        {
            return NextStep.End;
        }

        return end.Result switch
        {
            AttemptOutcome.NeverSent => NextStep.Reroute,
            AttemptOutcome.ConnectionLost => end.Losses >= MaxLosses ? NextStep.End : NextStep.Reroute,
            _ => JudgeAnswer(end, mayRetry: end.Retries < options.MaxAttempts - 1),
        };
    }

    /// <summary>Whether a request may leave a suspect node for the next one.</summary>
    /// <remarks>
    /// Not when the next loss would be its last: a node that the request brings down is silent for a while before its connection
    /// is lost, and the next node would be one too many.
    /// </remarks>
    /// <param name="idempotent">Whether the request may run twice without harm.</param>
    /// <param name="losses">Attempts that may have run and whose connection was lost.</param>
    public static bool MayLeaveSuspect(bool idempotent, int losses) => idempotent && losses < MaxLosses - 1;

    /// <summary>Whether a request whose wait is over is sent again.</summary>
    /// <remarks>
    /// Not in the last moment, if nodes have only refused it: the attempt would be in flight at the deadline, and the request would
    /// end as <see cref="Outcome.Unknown"/> instead of <see cref="Outcome.Unreachable"/>.
    /// </remarks>
    /// <param name="timeLeft">Until its deadline.</param>
    /// <param name="wasOnlyRefused">Whether an answer made it wait, and no attempt may have run.</param>
    public static bool IsWorthSending(TimeSpan timeLeft, bool wasOnlyRefused) => !wasOnlyRefused || timeLeft >= TimeForAnswer;

    /// <summary>
    /// The pause before a further attempt: longer each time, and random, so that many requests do not retry in step.
    /// </summary>
    /// <param name="nth">The number of the pause, from 1.</param>
    /// <param name="chance">A random number from 0 up to 1.</param>
    /// <param name="options">The shortest and the longest pause.</param>
    public static TimeSpan Pause(int nth, double chance, RetryOptions options)
    {
        var longest = Math.Min(
            options.MaxBackoff.TotalMilliseconds,
            options.MinBackoff.TotalMilliseconds * Math.Pow(2, Math.Min(nth, 30)));
        return options.MinBackoff
            + TimeSpan.FromMilliseconds(chance * (longest - options.MinBackoff.TotalMilliseconds));
    }

    /// <summary>
    /// The pause before a method whose runs keep being discarded runs again. Two nodes that take a key from each other would otherwise repeat
    /// its side effects dozens of times.
    /// </summary>
    /// <param name="discardedRuns">The number of discarded runs, from 2.</param>
    /// <param name="chance">A random number from 0 up to 1.</param>
    /// <param name="timeLeft">Until the deadline. The pause leaves half of that time for the run.</param>
    /// <param name="options">The longest pause between other attempts.</param>
    public static TimeSpan PauseAfterDiscard(int discardedRuns, double chance, TimeSpan timeLeft, RetryOptions options)
    {
        var longest = options.MaxBackoff * (1 << Math.Min(discardedRuns - 1, MaxDoublingsAfterDiscard));
        var fitting = TimeSpan.FromTicks(Math.Max(options.MaxBackoff.Ticks, Math.Min(longest.Ticks, timeLeft.Ticks / 2)));
        return fitting * (0.25 + (0.75 * chance));
    }

    private static NextStep JudgeAnswer(in AttemptEnd end, bool mayRetry) => (end.Outcome, end.Reason) switch
    {
        // The node does not have the key, or no lease for it: this node's own view will show the key's owner.
        (Outcome.Rejected, Reason.Moved) or (Outcome.Unreachable, Reason.NoLease) => NextStep.Wait,
        (Outcome.Rejected, Reason.Draining or Reason.UnknownService) =>
            end.IsStrict ? NextStep.Wait : NextStep.Reroute,

        // It did not run, so another node may take it, idempotent or not; but overload is no reason to avoid a key's owner.
        (Outcome.Rejected, Reason.Overloaded) => end.Spills && mayRetry ? NextStep.Retry : NextStep.End,

        // Only on another node, and never for keyed actors: a second actor of the key would be worse than the failure.
        (Outcome.HandlerFailed, Reason.HandlerThrew) =>
            !end.IsStrict && !end.KeepsState && mayRetry ? NextStep.Retry : NextStep.End,

        // The owner of the key finds the stored reply when the request is sent again, or runs it.
        (Outcome.Unknown, Reason.StoreUnavailable) => NextStep.Wait,

        // The node cut the attempt off. A strict key's owner would only repeat its answer: it knows the request by its id.
        (Outcome.Unknown, _) => mayRetry && !end.IsStrict && !end.KeepsState ? NextStep.Retry : NextStep.End,
        _ => NextStep.End,
    };
}
