using Mesh.Contracts;
using Mesh.Services;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>Adds timer turns and the deactivation hook to the handler of a key that has live objects, timers or hooks.</summary>
/// <param name="key">The key's live parts.</param>
/// <param name="inner">The handler for the key's state, which runs its methods through <paramref name="key"/>.</param>
/// <param name="served">Reports whether this node still serves the key.</param>
internal sealed class LiveKeyHandler(ActiveKey key, IKeyHandler inner, ServedKey served) : IKeyHandler
{
    public ActiveKey Key => key;

    /// <summary>
    /// Whether the key holds nothing. A key with timers, or a key that is kept active, is not deactivated for being idle.
    /// </summary>
    public bool IsEmpty => inner.IsEmpty && key.Timers.IsEmpty && !(key.IsKept && served.IsHere);

    public bool IsStored => inner.IsStored;

    public bool HasDeactivationHook => key.Class.HasHooks;

    public bool HasWaitingWork => inner.HasWaitingWork;

    public bool AwaitsStore => inner.AwaitsStore;

    public bool StoreMayBeLost => inner.StoreMayBeLost;

    public int StoredBytes => inner.StoredBytes;

    /// <summary>Starts the due reminders of a key that is kept active. Returns false if the key must be activated first. Thread-safe.</summary>
    public bool TryRunDueReminders() => key.IsKept && ((IReminderWatch)inner).TryRunDueReminders();

    public void Prefetch() => inner.Prefetch();

    public MailboxTake? TryReserveTake() => inner.TryReserveTake();

    public Reply RefuseForStore() => inner.RefuseForStore();

    public RequestKind Classify(ReadOnlySpan<byte> payload) => inner.Classify(payload);

    public bool AnswersFromMemory(RequestKind kind) => inner.AnswersFromMemory(kind);

    public ValueTask<Reply> ReadAsync(Request request, CancellationToken cancellation) => inner.ReadAsync(request, cancellation);

    public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
    {
        if (request.Kind != RequestKind.TimerTurn)
        {
            return inner.HandleAsync(request, cancellationToken);
        }

        return key.Timers.TakeDue() is { } tick
            ? inner.HandleAsync(
                request with { Kind = RequestKind.Timer, Payload = tick.Payload, Metadata = tick.Metadata }, cancellationToken)
            : new(Reply.Empty);
    }

    public Task AbandonAsync()
    {
        key.Timers.Stop();
        key.IsKept = false;
        return inner.AbandonAsync();
    }

    public Task DisposeLiveObjectsAsync(Deactivate order) => inner.DisposeLiveObjectsAsync(order);

    public async Task StopAsync(Deactivate order)
    {
        key.Timers.Stop();
        if (key.IsActivated && key.Class.HasHooks)
        {
            var returned = new TaskCompletionSource();
            await order.RunOnWorkerAsync("The deactivation hook", RunAsync, served).ConfigureAwait(false);
            key.AbandonedHook = served.AbandonHook() ? returned.Task : null;

            async ValueTask RunAsync(DeactivationReason reason, CancellationToken cancellationToken)
            {
                try
                {
                    await RunHookAsync(reason, order.Timeout, cancellationToken).ConfigureAwait(false);
                }
                finally
                {
                    returned.SetResult();
                }
            }
        }

        await inner.StopAsync(order).ConfigureAwait(false);
    }

    private async ValueTask RunHookAsync(DeactivationReason reason, TimeSpan timeout, CancellationToken cancellationToken)
    {
        key.StopReason = reason;
        var request = new Request(served.Service, key.Key, Payload: default, timeout) { Kind = RequestKind.Deactivation };
        var reply = await inner.HandleAsync(request, cancellationToken).ConfigureAwait(false);
        if (reply.Reason != Reason.None)
        {
            key.Log.Of($"{served.Service} deactivation").DeactivationNotStored(key.Key, served.Service, reply.Detail ?? $"{reply.Reason}");
        }
    }
}
