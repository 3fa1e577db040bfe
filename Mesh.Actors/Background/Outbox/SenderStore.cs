using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>The store of code that sends from outside a key. The first send opens it, so no node needs to run. Thread-safe.</summary>
internal abstract class SenderStore : IAsyncDisposable, IDisposable
{
    private static readonly TimeSpan OpenTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private Task<(StateStore Store, Func<Task> Close)>? _opening; // concurrent sends share one attempt
    private bool _isDisposed;

    /// <exception cref="InvalidOperationException">No store is configured.</exception>
    public abstract IStoreProvider Provider { get; }

    public abstract MailboxLimits Mailboxes { get; }

    /// <summary>Creates the exception for a send that has stored nothing, and that may succeed later.</summary>
    public static MeshException Rejected(Reason reason, string detail) =>
        new(EnumNames.Of(reason), $"Failed to send messages: {detail}", Outcome.Rejected, reason) { RetryAfter = RetryAfter };

    /// <summary>Creates the exception for a send whose message ID a receiver knows from another send. No retry can succeed.</summary>
    public static MeshException CreateIdReused() => new(
        EnumNames.Of(Reason.RequestIdReused),
        "Failed to send messages: a receiver has already received this MessageId with another method, event type or caller. Give "
        + "each send its own ID, for example \"pay/order-17\" and \"refund/order-17\".",
        Outcome.Rejected,
        Reason.RequestIdReused);

    /// <summary>Checks what only a member of the cluster can know about a receiver.</summary>
    public virtual void CheckReceiver(string service)
    {
    }

    /// <inheritdoc cref="LocalReceivers.TryOfferRun"/>
    public virtual RunOffer? TryOfferRun(OutgoingMessage message) => null;

    /// <summary>Notifies the receivers of stored messages. Without a notification, the nodes' sweep finds the messages.</summary>
    public void Notify(IReadOnlyList<OutgoingMessage> messages) => _ = QueueNotifications(messages);

    /// <summary>Does what <see cref="Notify"/> does, and returns the result of <see cref="MailNotices.Add"/>.</summary>
    public virtual Task? QueueNotifications(IReadOnlyList<OutgoingMessage> messages) => null;

    /// <exception cref="InvalidOperationException">The store cannot be used.</exception>
    /// <exception cref="MeshException">The store is unreachable.</exception>
    public virtual async ValueTask<StateStore> GetAsync(CancellationToken cancellationToken)
    {
        Task<(StateStore Store, Func<Task> Close)> opening;
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            opening = _opening = _opening is null or { IsFaulted: true } ? StartOpening() : _opening;
        }

        return (await opening.WaitAsync(cancellationToken).ConfigureAwait(false)).Store;
    }

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        Task<(StateStore Store, Func<Task> Close)>? opening;
        lock (_lock)
        {
            (opening, _opening, _isDisposed) = (_opening, null, true);
        }

        await (opening ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (opening is { IsCompletedSuccessfully: true })
        {
            await opening.Result.Close().ConfigureAwait(false);
        }
    }

    public void Dispose()
    {
        GC.SuppressFinalize(this);
        DisposeAsync().AsTask().GetAwaiter().GetResult();
    }

    protected abstract Task<(StateStore Store, Func<Task> Close)> OpenAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Starts opening the store. The store outlives the first send, so it must not inherit that code's <c>TransactionScope</c> or trace.
    /// </summary>
    private Task<(StateStore Store, Func<Task> Close)> StartOpening()
    {
        using (ExecutionContext.SuppressFlow())
        {
            return Task.Run(OpenInTimeAsync);
        }
    }

    private async Task<(StateStore Store, Func<Task> Close)> OpenInTimeAsync()
    {
        using var timeout = new CancellationTokenSource(OpenTimeout, TimeProvider.System);
        try
        {
            return await OpenAsync(timeout.Token).ConfigureAwait(false);
        }
        catch (StoreRefusedException refusal)
        {
            throw new InvalidOperationException($"Cannot send messages: {refusal.Message}", refusal);
        }
        catch (Exception exception) when (exception is StoreUnavailableException or OperationCanceledException)
        {
            throw Rejected(Reason.StoreUnavailable, $"the store is not open: {exception.Message}");
        }
    }
}
