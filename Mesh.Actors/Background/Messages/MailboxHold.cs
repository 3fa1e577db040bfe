using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>
/// Keeps the row of an abandoned method from being taken while that method runs. The hold is in the store, so it also works after the key
/// has moved. If this node dies, the hold expires. Not thread-safe.
/// </summary>
/// <param name="write">Stores the row: with a hold of 30 seconds for true, and with the outcome of its attempt for false.</param>
/// <param name="clock">The clock of the renewals.</param>
internal sealed class MailboxHold(Func<bool, Task> write, TimeProvider clock) : IMailboxHold
{
    private static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(10);

    private Task _write = Task.CompletedTask;
    private TimeSpan _renewedAt;

    /// <summary>Extends the hold. Doesn't throw if the store is unavailable.</summary>
    public Task RenewAsync()
    {
        _renewedAt = clock.Monotonic();
        return _write = WriteAsync(isHeld: true);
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
            _ = WriteAsync(isHeld: false);
        }
        else if (clock.Monotonic() - _renewedAt >= RenewalInterval)
        {
            _ = RenewAsync();
        }

        return isMethodRunning;
    }

    private async Task WriteAsync(bool isHeld)
    {
        try
        {
            await write(isHeld).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is StoreRefusedException or StoreUnavailableException)
        {
            // The next renewal tries again, and a hold that is not released expires.
        }
    }
}
