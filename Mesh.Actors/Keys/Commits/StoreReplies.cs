using Mesh.Contracts;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>The replies that callers get when a key cannot be loaded or committed.</summary>
internal static class StoreReplies
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    /// <summary>The method has not run. The caller's node sends the request to the key's owner, which may be this node again.</summary>
    public static Reply Moved { get; } = Reply.Rejected(Reason.Moved, "another node has claimed the key, or the key is moving to another "
        + "node.");

    /// <summary>Nothing was stored, but the method has run and may have had other side effects.</summary>
    public static Reply ClaimLost { get; } =
        Reply.Unknown(Reason.StoreUnavailable, "another node claimed the key while the request ran. The method ran, but the changes of "
            + "this attempt were not stored.");

    /// <summary>The method has used up the time of its commit, so the store is not to blame.</summary>
    public static Reply MethodEndedLate { get; } =
        Reply.Unknown(Reason.DeadlineExceeded, "the deadline passed while the method was running. Its changes may have been stored.");

    public static Reply RequestIdReused { get; } = Reply.Rejected(
        Reason.RequestIdReused, "the request ID was already used with a different payload or caller. Use a new ID for each request.");

    /// <summary>The request has taken effect, so its outcome must not be a refusal or a rejection.</summary>
    public static Reply ReplyUnreadable(string problem) => Reply.Unknown(
        Reason.Unprocessable, ErrorText.Join("state-unreadable", $"The request has run, but its stored reply cannot be read: {problem}"));

    public static Reply Unavailable(string detail) => Reply.Rejected(Reason.StoreUnavailable, detail, RetryAfter);

    public static Reply MailboxFull(string detail) => Reply.Rejected(Reason.Overloaded, detail, RetryAfter);

    /// <summary>Returns the method's reply if the commit succeeded, and otherwise a reply that describes the failure.</summary>
    /// <exception cref="Exception">The method's own SQL has failed in the commit, which counts as an exception of the method.</exception>
    public static Reply FromCommit(in CommitResult result, in Reply reply) => result.Outcome switch
    {
        CommitOutcome.Committed => reply,
        CommitOutcome.Refused when result.MethodFailure is { } failure => throw failure,
        CommitOutcome.Refused =>
            Reply.Unprocessable(ErrorText.Join("state-refused", result.Detail ?? "the store refused the state.")),
        CommitOutcome.Unavailable when result.HasLostTransaction => Reply.Unknown(Reason.StoreUnavailable, result.Detail!),
        CommitOutcome.Unavailable => Unavailable(result.Detail ?? "the store is unreachable. Retry later."),
        CommitOutcome.ClaimLost => ClaimLost,

        // The commit is in doubt. The caller's node resends an idempotent request, and the key's owner then finds the stored reply or none.
        _ => Reply.Unknown(Reason.StoreUnavailable, result.Detail ?? "the connection to the store was lost during the commit. The changes "
            + "may have been stored."),
    };
}
