using Mesh.Contracts;
using Mesh.Storage;

namespace Mesh.TypedServices;

/// <content>The answers to callers when the store fails.</content>
internal sealed partial class DurableKeyHandler<TState>
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    /// <summary>The method has not run. The caller's node sends the request to the key's owner, which may be this node again.</summary>
    private static Reply Moved { get; } = Reply.Rejected(Reason.Moved, "the key is claimed by another node, or moving there.");

    private static Reply Reused { get; } = Reply.Rejected(
        Reason.RequestIdReused, "the request id was used for another payload; each request needs a new one.");

    private static Reply NotNow(string why) => Reply.Rejected(Reason.StoreUnavailable, why, RetryAfter);

    private static Reply AnswerOf(in CommitResult result, in Reply reply) => result.Outcome switch
    {
        CommitOutcome.Committed => reply,
        CommitOutcome.Refused =>
            Reply.Unprocessable(ErrorText.Join("state-refused", result.Detail ?? "the store does not accept the state.")),
        CommitOutcome.Unavailable => NotNow(result.Detail ?? "the store can't be reached."),

        // Nothing was stored, but the method has run, and may have done more than change the state.
        CommitOutcome.ClaimLost => Reply.Unknown(Reason.StoreUnavailable, "the key was claimed by another node while the request ran."),

        // The caller's node sends it again if it is idempotent. The owner of the key then finds the reply, or that nothing was stored.
        _ => Reply.Unknown(Reason.StoreUnavailable, result.Detail ?? "the connection to the store was lost while the state was stored."),
    };

    /// <summary>
    /// Returns the answer to a request that has changed nothing: the reply, unless another node has changed what the request has read.
    /// </summary>
    private async ValueTask<Reply> AnswerUnchangedAsync(Request request, LoadedState<TState> loaded, Reply reply, StoreDeadline deadline)
    {
        try
        {
            return request.IsConfirmed
                || await _key.IsNewestAsync(loaded).ConfigureAwait(false)
                || await _key.IsStoredAsync(loaded, deadline.Token).ConfigureAwait(false)
                    ? reply
                    : AnswerOf(new(CommitOutcome.ClaimLost), reply);
        }
        catch (StoreUnavailableException failure)
        {
            return stopping.IsCancellationRequested ? AnswerOf(new(CommitOutcome.ClaimLost), reply) : AnswerTo(failure); // not Moved: it has run
        }
    }

    /// <inheritdoc/>
    public Reply RefuseForStore()
    {
        const string Why = "the request before it waits for the store, which does not answer.";
        store.OnNotReached(key.Service, $"{key}: {Why}");
        return NotNow(Why);
    }

    /// <summary>Returns the answer to a request whose store operation failed.</summary>
    private Reply AnswerTo(Exception fault)
    {
        if (fault is StoreRefusedException)
        {
            return Reply.Rejected(Reason.InvalidKey, fault.Message);
        }

        if (stopping.IsCancellationRequested)
        {
            return Moved;
        }

        store.OnNotReached(key.Service, fault.Message);
        return NotNow(fault.Message);
    }
}
