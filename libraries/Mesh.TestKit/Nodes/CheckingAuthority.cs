using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.TestKit.Actors;

namespace Mesh.TestKit.Nodes;

/// <summary>Runs a health check for a read that would otherwise wait for the next one. Thread-safe.</summary>
/// <remarks>A node's periodic checks follow the cluster clock, which stands still during most of a test.</remarks>
internal sealed class CheckingAuthority(DatabaseAuthority inner, StoreHealth health, NodeParts node) : IStateAuthority
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(6);

    private readonly Lock _lock = new();
    private volatile Task<bool>? _check;

    /// <summary>Whether a check for a read is running.</summary>
    public bool IsBusy => _check is { IsCompleted: false };

    public Task<bool> IsCurrentAsync(KeyVersion version, CancellationToken cancellationToken) =>
        AskAsync(() => inner.IsCurrentAsync(version, cancellationToken));

    public Task<StoredState> ReadAsync(DurableKey key, CancellationToken cancellationToken) =>
        AskAsync(() => inner.ReadAsync(key, cancellationToken));

    public Task<T> QueryAsync<T>(Func<Task<T>> query, CancellationToken cancellationToken) =>
        AskAsync(() => inner.QueryAsync(query, cancellationToken));

    private async Task<T> AskAsync<T>(Func<Task<T>> ask)
    {
        var answer = ask();
        var oldestValidCheck = node.ClusterTime.Monotonic() - DatabaseAuthority.CheckValidFor;
        while (!answer.IsCompleted && node.Life.IsAlive && !health.HasSucceededSince(oldestValidCheck))
        {
            await Task.WhenAny(answer, JoinCheckAsync()).ConfigureAwait(false);
            await ((Task)answer).WaitAsync(RetryDelay).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return await answer.ConfigureAwait(false);
    }

    private Task<bool> JoinCheckAsync()
    {
        lock (_lock)
        {
            return _check is { IsCompleted: false } running ? running : _check = CheckAsync();
        }
    }

    private async Task<bool> CheckAsync()
    {
        using var timeout = new CancellationTokenSource(CheckTimeout);
        return await health.CheckAsync(timeout.Token).ConfigureAwait(false);
    }
}
