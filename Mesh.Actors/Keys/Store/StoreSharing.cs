using System.Collections.Immutable;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>How a node treats its stored keys, given the other clusters that use its store.</summary>
internal sealed record SharingStatus
{
    /// <summary>No other cluster uses the store.</summary>
    public static SharingStatus Alone { get; } = new();

    /// <summary>The node has not read the node table yet.</summary>
    public static SharingStatus Unknown { get; } = new() { MustCompare = true, MustWait = true };

    /// <summary>Whether every request has to compare its key with the store, because another cluster may have changed the key.</summary>
    public bool MustCompare { get; init; }

    /// <summary>Whether claims have to wait, because another cluster may not have noticed this node and still answer from memory.</summary>
    public bool MustWait { get; init; }

    /// <summary>The services whose messages and reminders another cluster runs.</summary>
    public ImmutableHashSet<string> StandbyServices { get; init; } = [];

    /// <summary>Grows whenever another cluster may have changed keys. A key that was compared in an earlier generation is compared again.</summary>
    public long Generation { get; init; }
}

/// <summary>Publishes the <see cref="SharingStatus"/> of a node to its keys. Any thread may read it; one thread at a time updates it.</summary>
internal sealed class StoreSharing
{
    private volatile SharingStatus _status = SharingStatus.Alone;
    private volatile TaskCompletionSource? _wait; // set while claims have to wait

    public SharingStatus Status => _status;

    /// <summary>Whether this node may run the messages and reminders of a service.</summary>
    public bool RunsMail(string service) => _status is { MustWait: false } status && !status.StandbyServices.Contains(service);

    /// <summary>Replaces the status.</summary>
    /// <param name="status">The new status. Its generation is ignored.</param>
    /// <param name="invalidatesKeys">Whether another cluster may have used the store unnoticed.</param>
    public void Update(SharingStatus status, bool invalidatesKeys = false)
    {
        var previous = _status;
        var isNewGeneration = invalidatesKeys || status.MustCompare != previous.MustCompare;
        _status = status with { Generation = previous.Generation + (isNewGeneration ? 1 : 0) };
        if (status.MustWait)
        {
            _wait ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
        }
        else if (_wait is { } wait)
        {
            _wait = null;
            wait.SetResult();
        }
    }

    /// <summary>Completes when this node may claim keys.</summary>
    /// <exception cref="StoreUnavailableException">The token was cancelled first.</exception>
    public async ValueTask WaitUntilClaimsAreAllowedAsync(CancellationToken cancellationToken)
    {
        if (_wait is not { } wait)
        {
            return;
        }

        try
        {
            await wait.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            throw new StoreUnavailableException("The node is still checking whether other clusters use its store. Retry later.");
        }
    }
}
