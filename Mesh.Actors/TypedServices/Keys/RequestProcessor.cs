using Mesh.Contracts;
using Mesh.Storage;

namespace Mesh.TypedServices;

/// <summary>Runs the requests that may change a stored key. A request's changes and its reply are committed together.</summary>
/// <param name="context">The key.</param>
/// <param name="mailbox">Runs a reminder that is already due when a request commits it.</param>
internal sealed class RequestProcessor<TState>(DurableKeyContext<TState> context, MailboxProcessor<TState> mailbox)
    where TState : class, new()
{
    private NodeStore Store => context.Store;

    /// <summary>Runs a method that may change the key. The key's queue allows one such request at a time.</summary>
    public async ValueTask<Reply> WriteAsync(Request request, CancellationToken cancellationToken)
    {
        using var deadline = new StoreDeadline(Store.Clock, request.TimeLeft, context.Stopping, Store.Deadlines);
        var (loaded, rejection) = await context.LoadAsync(request, deadline).ConfigureAwait(false);
        if (loaded is null)
        {
            return rejection;
        }

        ParsedRequestId? id = request.AttemptsId is null ? null : ParsedRequestId.Parse(request.AttemptsId);
        if (id is not null && request.MayHaveRun && Store.FindsReplies
            && await FindEarlierReplyAsync(id.Value, request, deadline).ConfigureAwait(false) is { } earlierReply)
        {
            return earlierReply;
        }

        var changes = context.BeginChanges(loaded, deadline);
        Reply reply;
        try
        {
            context.IsRunningMethod = true;
            reply = request.Kind == RequestKind.Activation && context.Service.Class is not { CanKeepActive: true }
                ? Reply.Empty // only the commit is needed, which stops keeping the key active
                : await context.Service
                    .HandleAsync(request with { TimeLeft = deadline.TimeLeft, IsStored = true }, changes, cancellationToken)
                    .ConfigureAwait(false);
            context.IsRunningMethod = false;
        }
        catch (Exception) when (changes.Entries?.Failure is not null)
        {
            context.IsRunningMethod = false;
            reply = default;
        }
        catch (Exception) when (!Store.Authority.TrustsLease && !cancellationToken.IsCancellationRequested)
        {
            // Stale state may be why the method has thrown.
            context.IsRunningMethod = false;
            if (await ValidateStateAsync(request, loaded, deadline).ConfigureAwait(false) is { } failure)
            {
                return failure;
            }

            throw;
        }

        if (changes.Entries?.Failure is { } readFailure)
        {
            return readFailure.IsStale ? await ValidateStateAsync(request, loaded, deadline, mustAskStore: true).ConfigureAwait(false) ?? StoreReplies.ClaimLost
                : readFailure.Answer;
        }

        var decision = CommitDecision.Decide(new()
        {
            Kind = request.Kind,
            HasStarted = changes.IsUsed,
            IsChanged = changes.DiffersFrom(loaded),
            Reason = reply.Reason,
            IsReplyStorable = StoredReplyFormat.CanStore(reply, Store.MaxPayloadBytes),
            HasContext = request.Context is not null,
            HasId = id is not null,
            MayHaveRun = request.MayHaveRun,
        });
        if (decision.Action != CommitAction.Commit)
        {
            if (decision.Action == CommitAction.VerifyState
                && await ValidateStateAsync(request, loaded, deadline).ConfigureAwait(false) is { } failure)
            {
                return failure;
            }

            changes.OnCommitted();
            return reply;
        }

        if (changes.Sent.Count > 0
            && await Store.Mailboxes.ValidateAsync(Store.Store, changes.Sent, MailRules.MailboxLimit, deadline.Token)
                .ConfigureAwait(false) is { } limitError)
        {
            return StoreReplies.MailboxFull(limitError);
        }

        var storedReply = decision.Reply == ReplyStorage.None
            ? null
            : CreateStoredReply(id!.Value, request, reply, isChange: decision.Reply == ReplyStorage.Change);
        context.Expirer.Renew(loaded, changes);
        var result = await context.CommitAsync(loaded, changes, loaded.CreateCommit(changes, storedReply), isBrief: true, deadline.Token)
            .ConfigureAwait(false);
        if (changes.Reminders != loaded.Reminders && changes.Reminders.NextDue <= Store.Clock.GetUtcNow())
        {
            mailbox.RequestTurn();
        }

        // The store refuses a commit before it checks the claim and the version.
        var stale = result.Outcome == CommitOutcome.Refused && !Store.Authority.TrustsLease
            ? await ValidateStateAsync(request, loaded, deadline).ConfigureAwait(false)
            : null;
        return stale ?? StoreReplies.FromCommit(result, reply);
    }

    /// <summary>Returns the stored reply of an earlier attempt, or a rejection if the lookup fails; null if the method must run.</summary>
    private async Task<Reply?> FindEarlierReplyAsync(ParsedRequestId id, Request request, StoreDeadline deadline)
    {
        try
        {
            var replyKey = ReplyKey.Create(context.Key, id, request.Payload.Span, isChange: true, request.CallerIdentity);
            var stored = await Store.Store.FindReplyAsync(replyKey.Id, deadline.Token).ConfigureAwait(false);
            if (stored is null && id.IsNestedCall) // for other ids, both keys are the same
            {
                replyKey = ReplyKey.Create(context.Key, id, request.Payload.Span, isChange: false, request.CallerIdentity);
                stored = await Store.Store.FindReplyAsync(replyKey.Id, deadline.Token).ConfigureAwait(false);
            }

            if (stored is null)
            {
                return null;
            }

            var isSameRequest = stored.Digest == replyKey.PayloadDigest && StoredReplyFormat.ReadCaller(stored.Answer) == request.CallerIdentity;
            if (!isSameRequest)
            {
                return StoreReplies.RequestIdReused;
            }

            var reply = StoredReplyFormat.Read(stored.Answer);
            if (reply.Reason == Reason.None && context.Service.Class is { } service)
            {
                Store.StoredValues?.InspectReply(context.Key, service.Contract, request.Payload.Span, reply.Payload);
            }

            return reply;
        }
        catch (Exception exception) when (exception is StoreRefusedException or StoreUnavailableException)
        {
            return context.HandleStoreFailure(exception);
        }
    }

    private StoredReply CreateStoredReply(in ParsedRequestId id, in Request request, in Reply reply, bool isChange)
    {
        var replyKey = ReplyKey.Create(context.Key, id, request.Payload.Span, isChange, request.CallerIdentity);
        return new StoredReply(replyKey.Id, replyKey.PayloadDigest, StoredReplyFormat.Write(reply, request.CallerIdentity))
        {
            Origin = isChange ? CallOrigin.Parse(id.Origin) : null,
        };
    }

    /// <summary>Returns null if a request without a commit has run on current state. Otherwise, returns the reply that its caller gets.</summary>
    private async ValueTask<Reply?> ValidateStateAsync(Request request, LoadedState<TState> loaded, StoreDeadline deadline, bool mustAskStore = false)
    {
        try
        {
            var isCurrent = (!mustAskStore && (context.IsConfirmed(request) || await context.StoredKey.IsNewestAsync(loaded).ConfigureAwait(false)))
                || await context.StoredKey.IsStoredAsync(loaded, deadline.Token).ConfigureAwait(false);
            return isCurrent ? null : StoreReplies.ClaimLost;
        }
        catch (StoreUnavailableException exception)
        {
            // A stopping key must not answer Moved here, because Moved promises that the method has not run.
            return context.Stopping.IsCancellationRequested ? StoreReplies.ClaimLost : context.HandleStoreFailure(exception);
        }
    }
}
