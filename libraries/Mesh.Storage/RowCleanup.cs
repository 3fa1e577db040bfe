namespace Mesh.Storage;

/// <summary>Deletes the rows of cleared collections and dropped indexes, in short transactions that let commits run between them.</summary>
internal sealed class RowCleanup(IStateDatabase database, JobMonitor jobs, TimeProvider clock) : IAsyncDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly CancellationTokenSource _closing = new();
    private Task _run = Task.CompletedTask;

    /// <summary>Starts deleting, unless the previous run is still in progress. Not thread-safe.</summary>
    public void Start()
    {
        if (_run.IsCompleted && database.CollectionTablesError is null)
        {
            _run = RunAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync().ConfigureAwait(false); // the source has no timer, so there is nothing to free
        await _run.ConfigureAwait(false);
    }

    private async Task RunAsync()
    {
        try
        {
            while (!_closing.IsCancellationRequested && await jobs.RunAsync(StoreJobs.RowCleanup, RemoveSomeAsync).ConfigureAwait(false))
            {
                await Task.Delay(Pause, clock, _closing.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
        catch (DatabaseException)
        {
            // The next run continues. The monitor reports a cleanup that keeps failing.
        }
    }

    private async Task<bool> RemoveSomeAsync() =>
        await database.Collections.RemoveClearedAsync().ConfigureAwait(false) || await database.Indexes.RemoveDroppedAsync().ConfigureAwait(false);
}
