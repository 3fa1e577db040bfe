using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>
/// Keeps postponing an abandoned message while its method runs. Under strict order, a postponed message blocks its mailbox on every node,
/// and a postponed run keeps its schedule from starting the next run. The hold therefore also works after the key has moved. If this node
/// dies, the hold expires. Not thread-safe.
/// </summary>
/// <param name="postpone">Stores the message's due time.</param>
/// <param name="retryAt">When the message's retry is due without the hold; null if the message is parked after the hold.</param>
/// <param name="clock">The clock of due times.</param>
internal sealed class MailboxHold(Func<DateTimeOffset?, Task> postpone, DateTimeOffset? retryAt, TimeProvider clock) : IMailboxHold
{
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(10);

    private Task _write = Task.CompletedTask;
    private TimeSpan _renewedAt;

    /// <summary>Extends the hold. Doesn't throw if the store is unavailable.</summary>
    public Task RenewAsync()
    {
        _renewedAt = clock.Monotonic();
        var heldUntil = clock.GetUtcNow() + Duration;
        return _write = WriteAsync(retryAt > heldUntil ? retryAt : heldUntil);
    }

    /// <inheritdoc/>
    public bool Update(bool isMethodRunning)
    {
        if (!_write.IsCompleted) // a late renewal would undo the release
        {
            return true;
        }

        if (!isMethodRunning)
        {
            _ = WriteAsync(retryAt);
        }
        else if (clock.Monotonic() - _renewedAt >= RenewalInterval)
        {
            _ = RenewAsync();
        }

        return isMethodRunning;
    }

    private async Task WriteAsync(DateTimeOffset? due)
    {
        try
        {
            await postpone(due).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is StoreRefusedException or StoreUnavailableException)
        {
            // The next renewal tries again, and a hold that is not released expires.
        }
    }
}
