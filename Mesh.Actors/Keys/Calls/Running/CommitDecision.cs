using Mesh.Contracts;

namespace Mesh.Keys;

/// <summary>What must happen between the end of a method and the answer to its caller. Pure.</summary>
/// <param name="Action">The step that precedes the answer.</param>
/// <param name="Reply">Whether the commit stores the reply, and for which attempts.</param>
internal readonly record struct CommitDecision(CommitAction Action, ReplyStorage Reply = ReplyStorage.None)
{
    public static CommitDecision Decide(in CallFacts call)
    {
        // A caller who has no access to the key must not use up a request ID there, or postpone the key's expiry.
        var isDenied = !call.HasStarted && call.Reason != Reason.None
            && (call.HasContext || call.Reason is Reason.Forbidden or Reason.Unauthenticated);
        var canStoreReply = call.HasId && call.IsReplyStorable && !isDenied;

        // A request that may be repeated stores its reply even without a change, so that every later attempt gets the same reply.
        if (!call.IsChanged && !(canStoreReply && call.MayHaveRun))
        {
            // No caller sees the result of a key's own turn, so such a turn does not pay for a check of its state.
            return new(call.Kind == RequestKind.Call ? CommitAction.VerifyState : CommitAction.None);
        }

        if (!canStoreReply)
        {
            return new(CommitAction.Commit);
        }

        // With a refusal, the changes come from the activation hook.
        var isOwnChange = call.IsChanged && call.Reason == Reason.None;
        return new(CommitAction.Commit, isOwnChange ? ReplyStorage.Change : ReplyStorage.NoChange);
    }
}

/// <summary>What is known about a request whose method has returned or refused.</summary>
internal readonly record struct CallFacts
{
    public RequestKind Kind { get; init; }

    /// <summary>Whether a method or a hook has started. Otherwise the request was invalid, or a filter has answered it.</summary>
    public bool HasStarted { get; init; }

    /// <summary>Whether the method or the activation hook has changed the key.</summary>
    public bool IsChanged { get; init; }

    /// <summary>The reason of the reply; <see cref="Reason.None"/> for a result.</summary>
    public Reason Reason { get; init; }

    /// <summary>See <see cref="StoredReplyFormat.CanStore"/>.</summary>
    public bool IsReplyStorable { get; init; }

    /// <summary>Whether the request has a request context.</summary>
    public bool HasContext { get; init; }

    /// <summary>Whether the request has an ID that all of its attempts share.</summary>
    public bool HasId { get; init; }

    /// <inheritdoc cref="Request.MayHaveRun"/>
    public bool MayHaveRun { get; init; }
}

/// <summary>The step between the end of a method and the answer to its caller.</summary>
internal enum CommitAction
{
    /// <summary>Answer at once.</summary>
    None,

    /// <summary>Answer if the method has seen the current state.</summary>
    VerifyState,

    /// <summary>Answer if the commit succeeds.</summary>
    Commit,
}

/// <summary>How a commit stores a reply. See <see cref="ReplyKey.Create"/> for the difference.</summary>
internal enum ReplyStorage
{
    /// <summary>The reply is not stored.</summary>
    None,

    /// <summary>The reply is stored as the reply to a call that has changed nothing.</summary>
    NoChange,

    /// <summary>The reply is stored as the reply to a change.</summary>
    Change,
}
