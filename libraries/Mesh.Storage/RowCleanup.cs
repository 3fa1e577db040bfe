namespace Mesh.Storage;

/// <summary>Deletes rows that are no longer needed, in short transactions that let commits run between them.</summary>
/// <param name="task">One of <see cref="MaintenanceTasks"/>.</param>
/// <param name="removeSome">Deletes a batch of rows, and returns whether more may remain.</param>
/// <param name="monitor">Records the failures.</param>
/// <param name="clock">Times the pauses.</param>
internal sealed class RowCleanup(string task, Func<Task<bool>> removeSome, MaintenanceMonitor monitor, TimeProvider clock) : IAsyncDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly CancellationTokenSource _closing = new();
    private Task _run = Task.CompletedTask;

    /// <summary>Starts deleting, unless the previous run is still in progress. Not thread-safe.</summary>
    public void Start()
    {
        if (_run.IsCompleted)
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
            while (!_closing.IsCancellationRequested && await monitor.RunAsync(task, removeSome).ConfigureAwait(false))
            {
                await Task.Delay(Pause, clock, _closing.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
        catch (DatabaseException)
        {
            // The next run continues. The monitor reports a cleanup that keeps failing.
        }
    }
}
