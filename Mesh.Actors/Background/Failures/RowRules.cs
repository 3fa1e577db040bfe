using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>Turns the result of an attempt into the change of its row. Workers, mailboxes and reminders all use these rules. Pure.</summary>
internal static class RowRules
{
    public static RowChange Decide(in AttemptResult result, in AttemptFacts facts)
    {
        var immediately = MailRules.GetImmediateDueTime(facts.Now);
        return result.End switch
        {
            AttemptEnd.Succeeded => new(RowAction.Remove, facts.Before, Due: null),
            AttemptEnd.Interrupted => new(RowAction.Return, facts.Before, immediately),

            // The cancellation removes the row next, and the job's record counts this attempt.
            AttemptEnd.Canceled => new(RowAction.Return, facts.Before with { Failures = facts.Before.Failures + 1 }, immediately),
            AttemptEnd.Waits => new(RowAction.Return, facts.Before, result.WaitsUntil),
            _ => DecideFailure(result.Failure!.Value, facts),
        };
    }

    /// <summary>Returns the write that gives a taken row back, without an attempt. The row keeps its position.</summary>
    public static RowUpdate Return(MessageTries before, DateTimeOffset now) => before.ToUpdate(WorkState.Queued, MailRules.GetImmediateDueTime(now));

    /// <summary>Returns the state that a change gives to a row.</summary>
    public static WorkState GetState(in RowChange change, WorkRow row, DateTimeOffset now) => change switch
    {
        { Parks: true } => WorkState.Failed,
        { Action: RowAction.Return } => change.Due > now ? GetWaitingState(row) : WorkState.Queued,
        _ => WorkState.Retrying,
    };

    /// <summary>Returns the state of a row that must wait before its next attempt.</summary>
    public static WorkState GetWaitingState(WorkRow row) => row.Failures > 0 ? WorkState.Retrying : WorkState.Scheduled;

    private static RowChange DecideFailure(in DeliveryFailure failure, in AttemptFacts facts)
    {
        var (key, before, now) = (facts.Key, facts.Before, facts.Now);
        if (failure.IsForbidden && !facts.IsReminder)
        {
            return new(RowAction.ParkForbidden, MessageTries.Forbidden, Due: null);
        }

        if (facts.RunsHandler && !failure.HasReachedLimit)
        {
            return failure.NeedsOtherVersion
                ? new(RowAction.RetryHandler, before, now + MailRules.VersionPause)
                : new(RowAction.ParkAfterHandler, new(before.All, UnknownEnds: 0), Due: null);
        }

        // Only later messages can start another run, and the attempts of a forbidden message exempt this message from the order.
        if (failure.Kind == FailureKind.Undeliverable)
        {
            return new(RowAction.Park, MessageTries.Forbidden, Due: null);
        }

        if (failure.HasReachedLimit)
        {
            return new(RowAction.Park, new(before.All, UnknownEnds: 0), Due: null);
        }

        if (failure.NeedsOtherVersion && !facts.IsReminder)
        {
            var pause = facts.Jitter.Shorten(facts.VersionPause, key.Service, key.Key, name: "", before.Failures);
            return new(RowAction.Retry, before with { UnknownEnds = 0 }, now + pause);
        }

        TimeSpan? named = failure.RetryAfter is { } asked
            ? RetryLaterRules.Clamp(facts.Jitter.Lengthen(asked, key.Service, key.Key, facts.ReminderName ?? ""))
            : null;
        DateTimeOffset? postponedSince = named is null ? null : facts.PostponedSince ?? now;
        if (postponedSince is { } since && !facts.IsRouted && RetryLaterRules.IsFree(now - since))
        {
            return new(RowAction.Postpone, before with { UnknownEnds = 0 }, now + named) { PostponedSince = since };
        }

        return CountFailure(failure, facts, named, postponedSince);
    }

    private static RowChange CountFailure(in DeliveryFailure failure, in AttemptFacts facts, TimeSpan? named, DateTimeOffset? postponedSince)
    {
        var (key, now) = (facts.Key, facts.Now);
        var tries = new MessageTries(facts.Before.Failures + 1, UnknownEnds: 0);
        if (facts.Retries.IsExhausted(tries.Failures) && !failure.NeedsOtherVersion)
        {
            return facts.HasHandler && !failure.SkipsHandler
                ? new(RowAction.CallHandler, tries, MailRules.GetImmediateDueTime(now))
                : new(RowAction.Park, tries, Due: null);
        }

        var backoff = facts.Jitter.Shorten(
            facts.Retries.GetDelay(facts.Before.Failures), key.Service, key.Key, facts.ReminderName ?? "", tries.Failures);
        var delay = RetryLaterRules.GetCountedDelay(named, backoff);
        var keepsPosition = failure.HasLostTransaction && !facts.IsReminder && tries.Failures <= MailRules.LostTransactionsInOrder;
        return new(RowAction.Retry, tries, keepsPosition ? MailRules.GetImmediateDueTime(now) : now + delay)
        {
            PostponedSince = postponedSince,
            KeyPause = keepsPosition ? delay : null,
        };
    }
}

/// <summary>What <see cref="RowRules"/> must know besides the result.</summary>
/// <param name="Key">The key of the work.</param>
/// <param name="Before">The attempts before this attempt.</param>
/// <param name="Retries">The limits of the method.</param>
/// <param name="Now">The end of the attempt.</param>
internal readonly record struct AttemptFacts(DurableKey Key, MessageTries Before, MailRetries Retries, DateTimeOffset Now)
{
    public RetryJitter Jitter { get; init; }

    /// <summary>Null for a job or a message.</summary>
    public string? ReminderName { get; init; }

    /// <inheritdoc cref="StoredFailure.PostponedSince"/>
    public DateTimeOffset? PostponedSince { get; init; }

    /// <summary>Whether a failure handler runs after the last attempt.</summary>
    public bool HasHandler { get; init; }

    /// <summary>Whether the attempt has run the failure handler instead of the method.</summary>
    public bool RunsHandler { get; init; }

    /// <summary>Whether a route has stored the message. A later try would take effect after the sender's later messages.</summary>
    public bool IsRouted { get; init; }

    /// <summary>How long a job or a message waits that this version of the service cannot run.</summary>
    public TimeSpan VersionPause { get; init; } = MailRules.VersionPause;

    public bool IsReminder => ReminderName is not null;
}

/// <summary>The next state of a row, or of a reminder.</summary>
/// <param name="Action">What the change means. It decides the log event and the stored error.</param>
/// <param name="Tries">The attempts to store.</param>
/// <param name="Due">The time of the next attempt; null if there is none.</param>
internal readonly record struct RowChange(RowAction Action, MessageTries Tries, DateTimeOffset? Due)
{
    /// <inheritdoc cref="StoredFailure.PostponedSince"/>
    public DateTimeOffset? PostponedSince { get; init; }

    /// <summary>The time for which the whole key waits, because the message keeps its position; otherwise null.</summary>
    public TimeSpan? KeyPause { get; init; }

    public bool Parks => Action is RowAction.Park or RowAction.ParkAfterHandler or RowAction.ParkForbidden;
}

/// <summary>What happens to a row after an attempt.</summary>
internal enum RowAction
{
    /// <summary>The row is deleted.</summary>
    Remove,

    /// <summary>The row waits again, without a further attempt or error.</summary>
    Return,

    /// <summary>The method has asked for a later try, which uses no attempt.</summary>
    Postpone,

    /// <summary>The method runs again.</summary>
    Retry,

    /// <summary>The last attempt has failed, and the failure handler is next.</summary>
    CallHandler,

    /// <summary>The failure handler waits for another version of the service.</summary>
    RetryHandler,

    /// <summary>The row waits for an operator.</summary>
    Park,

    /// <summary>The failure handler has failed too, and the row keeps both errors.</summary>
    ParkAfterHandler,

    /// <summary>The sender has no access. Strict order ignores the row, so that such a sender cannot block a mailbox.</summary>
    ParkForbidden,
}
