using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Persistence;

/// <summary>Reads from the store, and accepts an answer only while the store is a primary that accepts writes. Thread-safe.</summary>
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

    private bool IsWritable => !_needsChecks || health.HasSucceededWithin(CheckValidFor);

    public Task<bool> IsCurrentAsync(KeyVersion version, CancellationToken cancellationToken) =>
        AskAsync(static (store, version, token) => store.CompareWithPrimaryAsync(version, token), version, cancellationToken);

    public Task<StoredState> ReadAsync(DurableKey key, CancellationToken cancellationToken) =>
        AskAsync(static (store, key, token) => store.ReadFromPrimaryAsync(key, token), key, cancellationToken);

    public Task<T> QueryAsync<T>(Func<Task<T>> query, CancellationToken cancellationToken) =>
        AskAsync(static (_, query, _) => query(), query, cancellationToken);

    private async Task<TResult> AskAsync<TArgument, TResult>(
        Func<StateStore, TArgument, CancellationToken, Task<TResult>> ask, TArgument argument, CancellationToken cancellationToken)
    {
        while (true)
        {
            var nextCheck = health.NextSuccessfulCheck; // read first, so that a check that succeeds meanwhile is not missed
            if (!IsWritable)
            {
                await nextCheck.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                ThrowIfCancelled(cancellationToken);
                continue;
            }

            var result = await ask(connection.Store, argument, cancellationToken).ConfigureAwait(false);
            if (IsWritable) // checked again, because the process may have been paused
            {
                return result;
            }
        }
    }

    private void ThrowIfCancelled(CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
        {
            var reason = health.CheckError?.TrimEnd('.') ?? "its health check has not finished";
            throw new StoreUnavailableException($"Cannot confirm that the state is current, because the database is not accepting writes: {reason}.");
        }
    }
}
