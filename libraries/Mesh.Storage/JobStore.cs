using Mesh.Storage.Groups;

namespace Mesh.Storage;

/// <summary>Uses the <see cref="IJobTables"/> like the rest of a <see cref="StateStore"/>: calls wait for the store, and share transactions.</summary>
/// <exception cref="StoreUnavailableException">The store could not be reached in time, or too many calls wait for it.</exception>
internal sealed class JobStore(IJobTables tables, int writers, StoreOptions options, ReadQueue reads) : IAsyncDisposable
{
    private const int MaxEndGroups = 2;

    private readonly GroupRunner _moves = new(
        group => JobEntry<JobMove>.RunAsync(group, tables.MoveAsync), maxGroups: 1, options.MaxWaiting, options.Clock);

    private readonly GroupRunner _ends = new(
        group => JobEntry<JobEnd>.RunAsync(group, tables.EndAsync), Math.Min(writers, MaxEndGroups), options.MaxWaiting, options.Clock);

    /// <summary>The tables, whose methods neither wait nor retry.</summary>
    public IJobTables Tables => tables;

    public bool IsBusy => _moves.IsBusy || _ends.IsBusy;

    /// <summary>Runs a search or a take. The function is called for each try, so that a lease begins when it is written.</summary>
    public Task<T> RunAsync<T>(Func<IJobTables, Task<T>> operation, CancellationToken cancellationToken) =>
        reads.RunAsync(() => operation(tables), cancellationToken);

    /// <inheritdoc cref="IJobTables.ListAsync"/>
    public Task<IReadOnlyList<MessageItem>> ListAsync(DurableKey key, CancellationToken cancellationToken) =>
        reads.RunAsync(() => tables.ListAsync(key), cancellationToken);

    /// <inheritdoc cref="IJobTables.MoveAsync"/>
    public Task<bool> MoveAsync(JobMove move, CancellationToken cancellationToken)
    {
        var entry = new JobEntry<JobMove>(move.Key, move, move.Body?.Length ?? 0, options.Resumption, cancellationToken);
        return StateStore.RunAsync(_moves, entry, entry.Result);
    }

    /// <inheritdoc cref="IJobTables.EndAsync"/>
    public Task<bool> EndAsync(JobEnd end, CancellationToken cancellationToken)
    {
        var entry = new JobEntry<JobEnd>(end.Key, end, bytes: 0, options.Resumption, cancellationToken);
        return StateStore.RunAsync(_ends, entry, entry.Result);
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_moves.DisposeAsync().AsTask(), _ends.DisposeAsync().AsTask()).ConfigureAwait(false);
}
