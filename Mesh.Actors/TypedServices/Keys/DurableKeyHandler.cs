using Mesh.Contracts;
using Mesh.Services;
using Mesh.Storage;

namespace Mesh.TypedServices;

/// <summary>
/// Runs the requests of one key whose state is in a store: what a request changed and its reply are stored together, or not at all.
/// </summary>
/// <param name="service">Runs them.</param>
/// <param name="store">The store.</param>
/// <param name="key">The key.</param>
/// <param name="served">Whether this node still serves the key.</param>
/// <param name="stopping">Cancelled when the key is to be served elsewhere.</param>
internal sealed partial class DurableKeyHandler<TState>(
    IKeyRequests service, NodeStore store, DurableKey key, ServedKey served, CancellationToken stopping) : IKeyHandler
    where TState : class, new()
{
    private readonly StoredKey<TState> _key = new(store, key, served);
    private readonly MailboxTurns _mailboxTurns = new(key, served, store);
    private volatile bool _runsMethod; // false in the steps before and after the method, which all wait for the store

    /// <inheritdoc/>
    public bool IsStored => true;

    /// <inheritdoc/>
    public bool AwaitsStore => !_runsMethod;

    private KeyExpirer Expirer => new(service, store, served.Definition.ExpireAfter);

    /// <inheritdoc/>
    public bool IsReadOnly(ReadOnlySpan<byte> payload) =>
        !MailboxTurns.IsTurn(payload) && (service.IsReadOnly(payload) || KeyCalls.IsMail(payload) || KeyCalls.IsRefresh(payload));

    /// <inheritdoc/>
    public bool AnswersFromMemory(ReadOnlySpan<byte> payload) =>
        _key.Loaded is not null && !KeyCalls.IsMail(payload) && !KeyCalls.IsRefresh(payload);

    /// <inheritdoc/>
    public ValueTask<Reply> ReadAsync(Request request, CancellationToken cancellation) =>
        KeyCalls.IsMail(request.Payload.Span) ? LookAsync(cancellation)
        : KeyCalls.IsRefresh(request.Payload.Span) ? RefreshAsync(request)
        : _key.Loaded is { } loaded && (request.IsConfirmed || !served.NeedsConfirmation)
            ? service.HandleAsync(request, ReaderOf(loaded), cancellation)
        : LoadAndReadAsync(request, cancellation);

    /// <inheritdoc/>
    public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellation)
    {
        _runsMethod = false; // the last one may have thrown
        return MailboxTurns.IsTurn(request.Payload.Span) ? RunMailAsync(request, cancellation) : ChangeAsync(request, cancellation);
    }

    /// <inheritdoc/>
    public async Task StopAsync(Deactivate order)
    {
        await service.StopAsync(order).ConfigureAwait(false);
        await order.RunAsync(async (_, giveUp) =>
        {
            await ReturnMailAsync(giveUp).ConfigureAwait(false);
            await _key.ReleaseAsync(giveUp).ConfigureAwait(false);
        }).ConfigureAwait(false);
    }

    private async ValueTask<Reply> ChangeAsync(Request request, CancellationToken cancellation)
    {
        using var deadline = new StoreDeadline(store.Clock, request.TimeLeft, stopping, store.Deadlines);
        var (loaded, known) = await PrepareAsync(request, deadline).ConfigureAwait(false);
        if (loaded is null)
        {
            return known;
        }

        var changes = loaded.Begin(service.Class, store);
        _runsMethod = true;
        var reply = await service.HandleAsync(
            request with { TimeLeft = deadline.TimeLeft, IsStored = true }, changes, cancellation).ConfigureAwait(false);
        _runsMethod = false;
        var isChanged = changes.IsChangeOf(loaded);
        if (!isChanged && !(request.MayHaveRun && StoredAnswer.Fits(reply, store.MaxPayloadBytes)))
        {
            return await AnswerUnchangedAsync(request, loaded, reply, deadline).ConfigureAwait(false);
        }

        if (changes.Sent.Count > 0
            && await store.Mailboxes.FaultAsync(store.Store, changes.Sent, MailRules.MailboxLimit, deadline.Token)
                .ConfigureAwait(false) is { } full)
        {
            return Reply.Rejected(Reason.Overloaded, full, RetryAfter);
        }

        var answer = RequestMark.Of(key, request, isChanged) is { } mark
            ? new StoredReply(mark.Id, mark.Digest, StoredAnswer.Write(reply))
            {
                Origin = isChanged ? CallOrigin.Parse(CallingRequest.OriginOf(request.AttemptsId)) : null,
            }
            : null;
        if (!isChanged && answer is null)
        {
            return await AnswerUnchangedAsync(request, loaded, reply, deadline).ConfigureAwait(false);
        }

        Expirer.Renew(loaded, changes);
        var result = await CommitAsync(loaded, changes, loaded.Commit(changes, answer), deadline.Token, isBrief: true).ConfigureAwait(false);
        if (changes.Reminders != loaded.Reminders && changes.Reminders.Wake <= store.Clock.GetUtcNow())
        {
            _ = _mailboxTurns.AskAsync();
        }

        return AnswerOf(result, reply);
    }

    private async ValueTask<Reply> LoadAndReadAsync(Request request, CancellationToken cancellation)
    {
        using var deadline = new StoreDeadline(store.Clock, request.TimeLeft, stopping);
        var (loaded, known) = await PrepareAsync(request with { MayHaveRun = false }, deadline, isReadOnly: true).ConfigureAwait(false);
        return loaded is null
            ? known
            : await service.HandleAsync(request with { TimeLeft = deadline.TimeLeft }, ReaderOf(loaded), cancellation)
                .ConfigureAwait(false);
    }

    private async ValueTask<Reply> RefreshAsync(Request request)
    {
        using var deadline = new StoreDeadline(store.Clock, request.TimeLeft, stopping);
        try
        {
            await _key.RefreshAsync(deadline.OrStopped).ConfigureAwait(false);
            return Reply.Empty;
        }
        catch (StoreUnavailableException failure)
        {
            return AnswerTo(failure);
        }
    }

    /// <summary>Returns the state for a method that only reads.</summary>
    private KeyState ReaderOf(LoadedState<TState> loaded) =>
        service.Class is { Sends: true } ? loaded.Begin(service.Class, store) : loaded.State;

    /// <summary>
    /// Returns the state for a request, or the reply if it must not run: it has run before, or the state can't be loaded.
    /// </summary>
    private async ValueTask<(LoadedState<TState>? Loaded, Reply Reply)> PrepareAsync(
        Request request, StoreDeadline deadline, bool isReadOnly = false)
    {
        try
        {
            var loaded = _key.Loaded;
            if (isReadOnly && !request.IsConfirmed && loaded is not null && !await _key.IsNewestAsync(loaded).ConfigureAwait(false))
            {
                loaded = null;
            }

            if (loaded is null && store.FindMemberWithoutStore(key.Service) is { } member)
            {
                return (null, NotNow($"the state of '{key.Service}' is in an SQLite file, which {member} does not have."));
            }

            loaded ??= await (isReadOnly ? _key.ReadUnclaimedAsync(deadline.OrStopped) : _key.LoadAsync(deadline.OrStopped))
                .ConfigureAwait(false);
            if (loaded is null)
            {
                return (null, Moved);
            }

            return request.MayHaveRun && store.FindsReplies && await FindReplyAsync(request, deadline).ConfigureAwait(false) is { } known
                ? (null, known)
                : (loaded, default);
        }
        catch (Exception fault) when (fault is StoreRefusedException or StoreUnavailableException)
        {
            return (null, AnswerTo(fault));
        }
    }

    /// <summary>Returns the reply to a request that has run; null if there is none.</summary>
    private async Task<Reply?> FindReplyAsync(Request request, StoreDeadline deadline)
    {
        foreach (var isChange in request.AttemptsId is { } id && CallingRequest.CallOf(id) is not null ? [true, false] : new[] { true })
        {
            if (RequestMark.Of(key, request, isChange) is { } mark
                && await store.Store.FindReplyAsync(mark.Id, deadline.Token).ConfigureAwait(false) is { } known)
            {
                return known.Digest == mark.Digest ? StoredAnswer.Read(known.Answer) : Reused;
            }
        }

        return null;
    }

    private async Task<CommitResult> CommitAsync(
        LoadedState<TState> before, KeyChanges<TState> changes, KeyCommit commit, CancellationToken giveUp, bool isBrief = false)
    {
        var result = await _key.CommitAsync(before, changes, commit, isBrief, giveUp).ConfigureAwait(false);
        if (result.Outcome == CommitOutcome.Committed)
        {
            store.Notices?.Add(changes.Sent);
            changes.OnCommitted();
            if (changes.Reminders != before.Reminders)
            {
                store.FailingReminders.Update(key, changes.Reminders, served.Definition.BackgroundTimeout);
            }
        }

        return result;
    }
}
