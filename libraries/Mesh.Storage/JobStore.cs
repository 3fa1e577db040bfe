using Mesh.Storage.Groups;

namespace Mesh.Storage;

/// <summary>Uses the <see cref="IJobTables"/> like the rest of a <see cref="StateStore"/>: calls wait for the store, and share transactions.</summary>
/// <exception cref="StoreUnavailableException">The store could not be reached in time, or too many calls wait for it.</exception>
internal sealed class JobStore(IJobTables tables, int writers, StoreOptions options, ReadQueue reads) : IAsyncDisposable
{
    private const int MaxGroups = 2;

    /// <summary>The time in which a server collects further ends. No worker waits for them, and each statement costs more than its rows.</summary>
    private static readonly TimeSpan EndInterval = TimeSpan.FromMilliseconds(10);

    private readonly GroupRunner _moves = CreateRunner<JobMove, bool>(tables.MoveAsync, maxGroups: 1, options);
    private readonly GroupRunner _ends = new(group => EndAsync(tables, group), Math.Min(writers, MaxGroups), options.MaxWaiting, options.Clock);
    private readonly GroupRunner _listings = CreateRunner<RowListing, IReadOnlyList<StoredMessage>>(tables.ListAsync, maxGroups: 1, options);
    private readonly GroupRunner _admissions = CreateRunner<Admission, bool>(tables.AdmitAsync, maxGroups: 1, options);

    /// <summary>The tables, whose methods neither wait nor retry.</summary>
    public IJobTables Tables => tables;

    public bool IsBusy => _moves.IsBusy || _ends.IsBusy || _listings.IsBusy || _admissions.IsBusy;

    /// <summary>Runs a search or a take. The function is called for each try, so that a lease begins when it is written.</summary>
    public Task<T> RunAsync<T>(Func<IJobTables, Task<T>> operation, CancellationToken cancellationToken) =>
        reads.RunAsync(() => operation(tables), cancellationToken);

    /// <inheritdoc cref="IJobTables.ListAsync"/>
    public Task<IReadOnlyList<StoredMessage>> ListAsync(RowListing listing, CancellationToken cancellationToken) =>
        JoinAsync<RowListing, IReadOnlyList<StoredMessage>>(_listings, listing.Key, listing, bytes: 0, cancellationToken);

    /// <summary>Stores an admission, and returns whether its rows were as expected.</summary>
    /// <remarks>After a lost connection, the admission is repeated. The result can then be false although the first attempt was stored.</remarks>
    public Task<bool> AdmitAsync(Admission admission, CancellationToken cancellationToken) => JoinAsync<Admission, bool>(
        _admissions, admission.Key, admission, admission.Changes.Sum(change => GetBytes(change.Update)), cancellationToken);

    /// <inheritdoc cref="IJobTables.MoveAsync"/>
    public Task<bool> MoveAsync(JobMove move, CancellationToken cancellationToken) =>
        JoinAsync<JobMove, bool>(_moves, move.Key, move, GetBytes(move.Update), cancellationToken);

    /// <inheritdoc cref="IJobTables.EndAsync"/>
    public Task<bool> EndAsync(JobEnd end, CancellationToken cancellationToken) =>
        JoinAsync<JobEnd, bool>(_ends, end.Key, end, bytes: 0, cancellationToken);

    public async ValueTask DisposeAsync()
    {
        GroupRunner[] runners = [_moves, _ends, _listings, _admissions];
        await Task.WhenAll(runners.Select(runner => runner.DisposeAsync().AsTask())).ConfigureAwait(false);
    }

    private static async Task EndAsync(IJobTables tables, IReadOnlyList<GroupEntry> group)
    {
        await JobEntry<JobEnd, bool>.RunAsync(group, tables.EndAsync).ConfigureAwait(false);
        if (tables.HasClock && group.Count < GroupQueue.MaxKeys / 2)
        {
            await Task.Delay(EndInterval, TimeProvider.System).ConfigureAwait(false); // a test's clock may stand still
        }
    }

    private static int GetBytes(RowUpdate? update) => (update?.Error?.Length ?? 0) + (update?.Envelope?.Length ?? 0);

    private static GroupRunner CreateRunner<TRequest, TResult>(
        Func<IReadOnlyList<TRequest>, Task<IReadOnlyList<TResult>>> run, int maxGroups, StoreOptions options) =>
        new(group => JobEntry<TRequest, TResult>.RunAsync(group, run), maxGroups, options.MaxWaiting, options.Clock);

    private Task<TResult> JoinAsync<TRequest, TResult>(
        GroupRunner runner, DurableKey key, TRequest request, int bytes, CancellationToken cancellationToken)
    {
        var entry = new JobEntry<TRequest, TResult>(key, request, bytes, options.Resumption, cancellationToken);
        return StateStore.RunAsync(runner, entry, entry.Result);
    }
}
