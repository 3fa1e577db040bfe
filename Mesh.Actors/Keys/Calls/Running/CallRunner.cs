using System.Runtime.ExceptionServices;
using Mesh.Contracts;
using Mesh.Services;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>
/// The two steps of a request that may change a stored key: running its method, and committing its changes with its reply.
/// </summary>
/// <param name="context">The key.</param>
/// <param name="mailbox">Runs a reminder that is already due when a request commits it.</param>
internal sealed class CallRunner<TState>(DurableKeyContext<TState> context, IKeyMailbox mailbox)
    where TState : class, new()
{
    /// <summary>Whether the store must be asked for the reply of an earlier attempt before the method runs.</summary>
    public bool NeedsLookup(PendingCall<TState> call) =>
        call.Id is not null && call.Request.MayHaveRun && context.Safeguards.IsOn(Safeguard.StoredReplies);

    /// <summary>Returns the stored reply of an earlier attempt, or a rejection if the lookup fails; null if the method must run.</summary>
    public async Task<Reply?> FindEarlierReplyAsync(PendingCall<TState> call)
    {
        var (id, request, deadline) = (call.Id!.Value, call.Request, call.Deadline);
        try
        {
            var replyKey = ReplyKey.Create(context.Key, id, request.Payload.Span, isChange: true, request.CallerIdentity);
            var stored = await context.Store.FindReplyAsync(replyKey.Id, deadline.Token).ConfigureAwait(false);
            if (stored is null && id.IsNestedCall) // for other ids, both keys are the same
            {
                replyKey = ReplyKey.Create(context.Key, id, request.Payload.Span, isChange: false, request.CallerIdentity);
                stored = await context.Store.FindReplyAsync(replyKey.Id, deadline.Token).ConfigureAwait(false);
            }

            if (stored is null)
            {
                return null;
            }

            var isSameRequest = stored.Digest == replyKey.PayloadDigest
                && StoredReplyFormat.ReadCaller(stored.Answer) == request.CallerIdentity;
            if (!isSameRequest)
            {
                return StoreReplies.RequestIdReused;
            }

            var reply = StoredReplyFormat.Read(stored.Answer);
            return reply.Reason == Reason.None && FindRename(request.Payload.Span, reply.Payload) is { } rename
                ? StoreReplies.ReplyUnreadable(rename)
                : reply;
        }
        catch (Exception exception) when (exception is StoreRefusedException or StoreUnavailableException)
        {
            return context.HandleStoreFailure(exception);
        }
    }

    /// <summary>Runs the method on a working copy, and records its outcome in the call. Does not throw.</summary>
    public async ValueTask RunMethodAsync(PendingCall<TState> call, LoadedState<TState> loaded, KeyChanges<TState> changes)
    {
        var request = call.Request;
        call.Changes = changes;
        try
        {
            context.BeginMethod(new(request.Kind) { Payload = request.Payload });
            call.Reply = request.Kind == RequestKind.Activation && context.Service.Class is not { CanKeepActive: true }
                ? Reply.Empty // only the commit is needed, which stops keeping the key active
                : await context.Service
                    .HandleAsync(request with { TimeLeft = call.Deadline.TimeLeft, IsStored = true }, changes, call.CancellationToken)
                    .ConfigureAwait(false);
        }
        catch (Exception exception) // the application's code may throw anything
        {
            call.Exception = ExceptionDispatchInfo.Capture(exception);
        }

        call.HasEndedLate = call.Deadline.HasPassed;
        if (!context.TryEndMethod())
        {
            call.Exception = ExceptionDispatchInfo.Capture(new MethodAbandonedException());
        }

        if (call.Exception is null && !call.HasFailedRead)
        {
            Decide(call, changes.IsUsed, changes.DiffersFrom(loaded));
        }
    }

    /// <summary>
    /// Commits the changes of one call, or checks the state that it has seen. Returns its answer, or throws its exception.
    /// </summary>
    /// <param name="call">A call whose method has ended.</param>
    /// <param name="loaded">The committed state. It must include the changes of all earlier calls.</param>
    /// <param name="onCommitted">Receives the state after a successful commit.</param>
    public async ValueTask<Reply> FinishAsync(
        PendingCall<TState> call, LoadedState<TState> loaded, Action<LoadedState<TState>>? onCommitted = null)
    {
        var changes = call.Changes!;
        if (changes.Entries?.Failure is { } readFailure)
        {
            return readFailure.IsStale
                ? await VerifyStateAsync(call, loaded, mustAskStore: true).ConfigureAwait(false) ?? StoreReplies.ClaimLost
                : readFailure.Answer;
        }

        // Stale state may be why the method has thrown.
        var mustVerify = call.Decision.Action == CommitAction.VerifyState
            || (call.Exception is not null && context.Current.MayRunOnStaleState && !call.CancellationToken.IsCancellationRequested);
        if (mustVerify && await VerifyStateAsync(call, loaded).ConfigureAwait(false) is { } failure)
        {
            return failure;
        }

        call.Exception?.Throw();
        if (call.Decision.Action != CommitAction.Commit)
        {
            changes.OnCommitted();
            return call.Reply;
        }

        var result = await context.Committer
            .CommitCallsAsync(loaded, changes, call.StoredReply is { } reply ? [reply] : [], call.Deadline, out var unserializable)
            .ConfigureAwait(false);
        unserializable?.Throw();
        if (result.IsMailboxFull)
        {
            return StoreReplies.MailboxFull(result.Detail!);
        }

        StartDueReminders(loaded, changes);
        if (result.Outcome == CommitOutcome.Committed)
        {
            onCommitted?.Invoke(loaded.Apply(changes));
        }

        // The store refuses a commit before it checks the claim and the version.
        var stale = result.Outcome == CommitOutcome.Refused && context.Current.MayRunOnStaleState
            ? await VerifyStateAsync(call, loaded).ConfigureAwait(false)
            : null;
        var answer = stale ?? StoreReplies.FromCommit(result, call.Reply);
        return call.HasEndedLate && answer.Reason == Reason.StoreUnavailable ? StoreReplies.MethodEndedLate : answer;
    }

    /// <summary>
    /// Commits the changes of several calls. The outcome is <see cref="CommitOutcome.Refused"/> if the changes of any call are refused.
    /// </summary>
    /// <param name="loaded">The state from which the first call began.</param>
    /// <param name="changes">The changes of all calls.</param>
    /// <param name="replies">The replies to store.</param>
    /// <param name="deadline">The earliest deadline of the calls.</param>
    public async Task<CommitResult> CommitTogetherAsync(
        LoadedState<TState> loaded, KeyChanges<TState> changes, StoredReply[] replies, StoreDeadline deadline)
    {
        var result = await context.Committer.CommitCallsAsync(loaded, changes, replies, deadline, out _).ConfigureAwait(false);
        StartDueReminders(loaded, changes);
        return result;
    }

    private void Decide(PendingCall<TState> call, bool hasStarted, bool isChanged)
    {
        var (request, reply) = (call.Request, call.Reply);
        call.Decision = CommitDecision.Decide(new()
        {
            Kind = request.Kind,
            HasStarted = hasStarted,
            IsChanged = isChanged,
            Reason = reply.Reason,
            IsReplyStorable = StoredReplyFormat.CanStore(reply, context.Settings.MaxPayloadBytes),
            HasContext = request.Context is not null,
            HasId = call.Id is not null,
            MayHaveRun = request.MayHaveRun,
        });
        if (call.Decision.Reply == ReplyStorage.None)
        {
            return;
        }

        var (id, isChange) = (call.Id!.Value, call.Decision.Reply == ReplyStorage.Change);
        var replyKey = ReplyKey.Create(context.Key, id, request.Payload.Span, isChange, request.CallerIdentity);
        call.StoredReply = new(replyKey.Id, replyKey.PayloadDigest, StoredReplyFormat.Write(reply, request.CallerIdentity))
        {
            Origin = isChange ? CallOrigin.Parse(id.Origin) : null,
        };
    }

    private void StartDueReminders(LoadedState<TState> before, KeyChanges<TState> changes)
    {
        if (changes.GetColumn() is var column && column != before.Column && column.NextDue <= context.Clock.GetUtcNow())
        {
            mailbox.RequestTurn();
        }
    }

    /// <summary>
    /// Returns null if a request without a commit has run on current state. Otherwise, returns the reply that its caller gets.
    /// </summary>
    private async ValueTask<Reply?> VerifyStateAsync(PendingCall<TState> call, LoadedState<TState> loaded, bool mustAskStore = false)
    {
        try
        {
            var isCurrent = mustAskStore
                ? await context.StoredKey.IsStoredAsync(loaded, call.Deadline.Token).ConfigureAwait(false)
                : await context.Current.VerifyAsync(call.Request, loaded, call.Deadline).ConfigureAwait(false);
            return isCurrent ? null : StoreReplies.ClaimLost;
        }
        catch (StoreUnavailableException exception)
        {
            // A stopping key must not answer Moved here, because Moved promises that the method has not run.
            return context.Stopping.IsCancellationRequested ? StoreReplies.ClaimLost : context.HandleStoreFailure(exception);
        }
    }

    /// <summary>Applies <see cref="MemberRule"/> to the stored result of a call.</summary>
    private string? FindRename(ReadOnlySpan<byte> call, ReadOnlyMemory<byte> result) =>
        TypedCall.TryRead(call, out var name, out var format, out _) && format.IsEmpty
        && context.Service.Class?.Contract.Find(name) is { IsStream: false, ResultType: { } resultType } method
            ? MemberRule.FindRename(result, method.Json.GetTypeInfo(resultType))
            : null;
}
