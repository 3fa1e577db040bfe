using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>A job that is inserted with a lease, and for which a slot is reserved. The job either starts, or is returned unchanged.</summary>
/// <param name="job">The job.</param>
/// <param name="slots">The slots of its service.</param>
/// <param name="support">The components of the node.</param>
/// <param name="cancellationToken">Ends the waits for the store.</param>
internal sealed class OfferedJob(OutgoingMessage job, BackgroundSlots slots, JobSupport support, CancellationToken cancellationToken)
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);

    /// <summary>Earlier than the end that any later take writes, so that the lease shows whether this insert has marked the row.</summary>
    private readonly DateTimeOffset _leaseEnd = JobLease.GetEnd(support.LeaseClock.Now).AddMilliseconds(-1);

    /// <summary>Starts the job in the reserved slot. Returns false if the node stops.</summary>
    public required Func<JobLease, bool> TryStart { private get; init; }

    /// <summary>Called once, when the job has started, has been returned, or has not been stored.</summary>
    public required Action OnEnded { private get; init; }

    private StateStore Store => support.Connection.Store;

    /// <param name="stopping">Ends the search for a row whose insert has got no answer.</param>
    public RunOffer CreateOffer(CancellationToken stopping) =>
        new(new RunMark.Lease(_leaseEnd), row => Queue(() => StartAsync(row)), () => Queue(() => RecoverAsync(stopping)));

    private void Queue(Func<Task> work) => WorkPool.Queue(run => _ = RunAsync(run), work, preferLocal: true);

    private async Task RunAsync(Func<Task> work)
    {
        try
        {
            await work().ConfigureAwait(false);
        }
        catch (Exception exception) // the store may also be closed
        {
            support.Health.OnNotReached(job.To.Service, exception.Message); // the lease expires, and the job runs
        }

        OnEnded();
    }

    private async Task StartAsync(StoredMessage? row)
    {
        if (row is not null && JobLease.IsFresh(_leaseEnd, support.LeaseClock.Now) && TryStart(CreateLease(row)))
        {
            return;
        }

        slots.Release();
        await (row is null ? Task.CompletedTask : ReturnAsync(row)).ConfigureAwait(false);
    }

    /// <summary>The insert can still be on its way, so the search is repeated for as long as the lease could hold the job back.</summary>
    private async Task RecoverAsync(CancellationToken stopping)
    {
        slots.Release();
        for (var pause = FirstPause; ; pause *= 2)
        {
            var rows = await Store.ListRowsAsync(new(job.To), cancellationToken).ConfigureAwait(false);
            if (rows.FirstOrDefault(row => row.Id == job.Id) is { } stored)
            {
                await (stored.LeaseUntil == _leaseEnd ? ReturnAsync(stored.Columns) : Task.CompletedTask).ConfigureAwait(false);
                return;
            }

            if (stopping.IsCancellationRequested || support.LeaseClock.Now + pause >= _leaseEnd)
            {
                return;
            }

            await Task.Delay(pause, support.Node.RequestClock, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ReturnAsync(StoredMessage row)
    {
        await CreateLease(row).ReleaseAsync(new(WorkState.Queued, Failures: 0, Crashes: 0, Due: null)).ConfigureAwait(false);
        _ = support.Notices.Add([job]);
    }

    private JobLease CreateLease(StoredMessage row) => new(Store, new(job.To, row), _leaseEnd, cancellationToken);
}
