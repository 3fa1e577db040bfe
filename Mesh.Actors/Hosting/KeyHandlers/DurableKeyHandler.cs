using Mesh.Background;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Services;
using Mesh.Storage;

namespace Mesh.Hosting;

/// <summary>Handles a key whose state is in a store. Passes each request to the processor for its <see cref="RequestKind"/>.</summary>
internal sealed class DurableKeyHandler<TState> : IKeyHandler, IReminderWatch
    where TState : class, new()
{
    private readonly DurableKeyContext<TState> _context;
    private readonly MailboxProcessor _mailbox;
    private readonly RequestProcessor<TState> _requests;
    private readonly ReadProcessor<TState> _reads;

    public DurableKeyHandler(DurableKeyContext<TState> context, MailboxFactory mailboxes)
    {
        _context = context;
        _mailbox = new(context, mailboxes);
        _requests = new(context, new(context, _mailbox));
        _reads = new(context);
    }

    /// <inheritdoc/>
    public bool IsStored => true;

    /// <inheritdoc/>
    public bool HasWaitingWork => _mailbox.IsWaiting;

    /// <inheritdoc/>
    public bool IsFinished => JobKeys.IsGenerated(_context.Key.Key) && !_mailbox.IsWaiting && !_mailbox.HasPendingRetry
        && _context.StoredKey.LastKnown is { State.IsEmpty: true };

    /// <inheritdoc/>
    public bool AwaitsStore => !_context.IsRunningMethod || _requests.IsCommittingBatch;

    /// <inheritdoc/>
    public bool StoreMayBeLost => _context.StoreMayBeLost;

    /// <inheritdoc/>
    public int StoredBytes => _context.StoredKey.StateBytes;

    /// <inheritdoc/>
    public RequestKind Classify(ReadOnlySpan<byte> payload) => KeyCalls.Classify(payload) ?? _context.Service.Classify(payload);

    /// <inheritdoc/>
    public bool AnswersFromMemory(RequestKind kind) => kind == RequestKind.ReadOnlyCall && _context.Current.AnswersFromMemory;

    /// <inheritdoc/>
    public ValueTask<Reply> ReadAsync(Request request, CancellationToken cancellation) => request.Kind switch
    {
        RequestKind.MailboxNotification => _mailbox.HandleNotificationAsync(request, cancellation),
        RequestKind.Refresh => _reads.RefreshAsync(request),
        _ => _reads.ReadAsync(request, cancellation),
    };

    /// <inheritdoc/>
    public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
    {
        _context.IsRunningMethod = false; // still set if the previous method threw
        var turn = request.Kind switch
        {
            RequestKind.MailboxTurn => _mailbox.RunTurnAsync(request, cancellationToken),
            RequestKind.ReminderChange => new ReminderChangeProcessor(_context, _mailbox).ChangeAsync(request),
            _ => _requests.WriteAsync(request, cancellationToken),
        };
        return _context.Participants is { } participants ? participants.AbandonAfterAsync(turn) : turn;
    }

    /// <inheritdoc/>
    public bool TryRunDueReminders()
    {
        if (_context.StoredKey.LastKnown is not { } loaded)
        {
            return false;
        }

        if (loaded.Column.NextDue <= _context.Clock.GetUtcNow() && !_context.Settings.HoldsReminders)
        {
            _mailbox.RequestTurn();
        }

        return true;
    }

    /// <inheritdoc/>
    public MailboxTake? TryReserveTake() => _mailbox.TryReserveTake();

    /// <inheritdoc/>
    public Reply RefuseForStore()
    {
        const string Detail = "an earlier request for this key is still waiting for the store.";
        _context.ReportStoreNotReached($"{_context.Key}: {Detail}");
        return StoreReplies.Unavailable(Detail);
    }

    /// <inheritdoc/>
    public Task AbandonAsync()
    {
        _requests.Abandon();
        return _mailbox.AbandonAsync();
    }

    /// <inheritdoc/>
    public Task ReleaseJobAsync() => _mailbox.ReleaseJobAsync();

    /// <inheritdoc/>
    public Task DisposeLiveObjectsAsync(Deactivate order) => _context.Service.StopAsync(order);

    /// <inheritdoc/>
    public async Task StopAsync(Deactivate order)
    {
        await _context.Service.StopAsync(order).ConfigureAwait(false);
        await order.RunAsync("Releasing the key's mailbox in the store", async (_, cancellationToken) =>
        {
            await _mailbox.StopAsync(cancellationToken).ConfigureAwait(false);
            _context.StoredKey.Release();
        }).ConfigureAwait(false);
    }
}
