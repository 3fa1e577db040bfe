using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Keys;

/// <summary>Reads from the store, but only if the store was a primary that accepted writes when the read began. Thread-safe.</summary>
/// <remarks>
/// A former primary that is cut off together with this node still answers queries, and would confirm old state indefinitely. Its writes
/// wait for a standby, so the health checks stop succeeding.
/// </remarks>
internal sealed class DatabaseAuthority(StoreConnection connection, StoreHealth health, NodeContext node) : IStateAuthority
{
    /// <summary>How long after its start a successful health check counts. A check runs every second.</summary>
    public static readonly TimeSpan CheckValidFor = TimeSpan.FromSeconds(4);

    private readonly bool _needsChecks =
        connection.Provider?.HealthCheckInterval is not null && node.Safeguards.IsOn(Safeguard.RequireWritableStore);

    /// <summary>Whether a read would be sent without waiting for a health check, and the store answers promptly.</summary>
    public bool IsPrompt => !_needsChecks || (health.HasSucceededSince(node.Clock.Monotonic() - CheckValidFor) && !health.IsLate && !health.IsSlow);

    public Task<bool> IsCurrentAsync(KeyVersion version, CancellationToken cancellationToken) =>
        AskAsync(static (store, version, token) => store.CompareWithPrimaryAsync(version, token), version, cancellationToken);

    public Task<StoredState> ReadAsync(DurableKey key, CancellationToken cancellationToken) =>
        AskAsync(static (store, key, token) => store.ReadFromPrimaryAsync(key, token), key, cancellationToken);

    /// <inheritdoc cref="StateStore.ReadInGroupAsync"/>
    public Task<RowRead> ReadInGroupAsync(DurableKey key, CancellationToken cancellationToken) =>
        AskAsync(static (store, key, token) => store.ReadInGroupAsync(key, token), key, cancellationToken);

    public Task<T> QueryAsync<T>(Func<Task<T>> query, CancellationToken cancellationToken) =>
        AskAsync(static (_, query, _) => query(), query, cancellationToken);

    private async Task<TResult> AskAsync<TArgument, TResult>(
        Func<StateStore, TArgument, CancellationToken, Task<TResult>> ask, TArgument argument, CancellationToken cancellationToken)
    {
        // The answer must contain what was acknowledged before this moment. A later failover does not matter, so the check need not stay
        // recent while a slow database answers.
        var oldestValidCheck = node.Clock.Monotonic() - CheckValidFor;
        while (true)
        {
            var nextCheck = health.NextSuccessfulCheck; // read first, so that a check that succeeds meanwhile is not missed
            if (!_needsChecks || health.HasSucceededSince(oldestValidCheck))
            {
                return await ask(connection.Store, argument, cancellationToken).ConfigureAwait(false);
            }

            await nextCheck.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            ThrowIfCancelled(cancellationToken);
        }
    }

    private void ThrowIfCancelled(CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
        {
            var reason = health.CheckError is { } error
                ? $"is not accepting writes: {error.TrimEnd('.')}"
                : "is slow or is not accepting writes: its health check has not finished";
            throw new StoreUnavailableException($"Cannot confirm that the state is current, because the database {reason}.");
        }
    }
}
