using Mesh.Keys;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>The <see cref="JobWorkers"/> of a node's stateless services: searches for their jobs, and renews their leases. Thread-safe.</summary>
internal sealed class NodeWorkers(JobSupport support, MessageReceivers receivers, Func<MeshView> getView)
    : IDrainParticipant, IBackgroundWork, IDisposable
{
    /// <summary>A search that passes many deleted rows is followed by a pause of this many times its duration.</summary>
    private const int PauseFactor = 4;

    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(2);

    private readonly CancellationTokenSource _closing = new();
    private readonly LeaseGrace _grace = new();
    private volatile JobWorkers[] _services = [];
    private int _isSearching;
    private int _isReadingClock;
    private long _nextSearchAt; // monotonic time

    /// <summary>The number of attempts that have ended. Each may have made work due.</summary>
    public long EndedRuns => _services.Sum(workers => workers.EndedRuns);

    private StateStore Store => support.Connection.Store;

    private TimeProvider Clock => support.Node.RequestClock;

    /// <summary>Gives a service workers. Called at startup, when the store is open.</summary>
    public void Add(KeyedHost host, IKeyRequests service)
    {
        var workers = new JobWorkers(host, service, support, getView, _closing.Token);
        _services = [.. _services, workers];
        host.Background.Workers = workers;
        receivers.Local.Add(host);
    }

    /// <summary>Renews the leases, and searches for free jobs. Called in each round of the sweep.</summary>
    /// <param name="isForTest">Whether the search ignores the pause after a slow search.</param>
    public void StartRound(bool isForTest)
    {
        if (_services.Length == 0 || _closing.IsCancellationRequested)
        {
            return;
        }

        using var scope = support.Node.Tracker?.Enter();
        _ = RenewLeasesAsync();
        if ((isForTest || Clock.Monotonic().Ticks >= Volatile.Read(ref _nextSearchAt)) && Interlocked.Exchange(ref _isSearching, 1) == 0)
        {
            _ = SearchAsync();
        }
    }

    /// <summary>Returns whether workers run the jobs of a service, so that no job needs its key.</summary>
    public bool RunJobsOf(string service) => Array.Find(_services, workers => workers.Service == service) is { IsEnabled: true };

    /// <summary>Frees the jobs of a service whose leases have ended, and returns their keys. A job that was running gets a crash.</summary>
    /// <exception cref="StoreUnavailableException">The token was canceled before the store had answered.</exception>
    public async Task<IReadOnlyList<string>> RescueAsync(string service, CancellationToken cancellationToken)
    {
        await support.LeaseClock.ReadAsync(cancellationToken).ConfigureAwait(false);
        return await Store.BackgroundJobs.RunAsync(
            tables => tables.RescueAsync(service, GetLeaseLimit(support.LeaseClock.Now), support.Leases.ListAlive(service)),
            cancellationToken).ConfigureAwait(false);
    }

    public Task DrainAsync(TimeSpan timeLeft, CancellationToken cancellationToken)
    {
        var stopped = FlushAsync();
        Array.ForEach(ListRuns(), run => run.Stop());
        return stopped.WaitAsync(cancellationToken);
    }

    /// <summary>Lets the attempts that the drain has interrupted return their jobs, which would otherwise count as crashes.</summary>
    public Task FlushAsync() => Task.WhenAll(_services.Select(workers => workers.StopAsync()));

    /// <inheritdoc cref="JobLease.CrashAsync"/>
    public Task CrashAsync(DateTimeOffset now)
    {
        var crashed = Task.WhenAll(support.Leases.RemoveAll(support.Node.Name).Select(lease => lease.CrashAsync(now)));
        _ = FlushAsync();
        return crashed;
    }

    public IEnumerable<string> DescribeRunning() =>
        _services.Where(workers => workers.IsTaking || workers.ListRuns().Length > 0).Select(workers => $"a method of '{workers.Service}'");

    public void Discard()
    {
        // A reset cancels the requests of each service, which include its jobs.
    }

    public void Dispose()
    {
        _ = FlushAsync();
        support.Leases.RemoveAll(support.Node.Name);
        _closing.Cancel(); // the source has no timer, so there is nothing to free
    }

    private JobRun[] ListRuns() => [.. _services.SelectMany(workers => workers.ListRuns())];

    /// <summary>Returns the time by which a lease must have ended to be removed. A test cluster needs no grace, because it knows all leases.</summary>
    private DateTimeOffset GetLeaseLimit(DateTimeOffset now) => support.Node.Tracker is null ? _grace.Observe(now, Clock.Monotonic()) : now;

    /// <summary>A renewal does not wait for the clock of the database. A new reading applies from the next round.</summary>
    private async Task RenewLeasesAsync()
    {
        var (runs, now) = (_services.SelectMany(workers => workers.ListLeased()).ToArray(), support.LeaseClock.Now);
        foreach (var run in runs)
        {
            _ = run.RenewAsync(now);
        }

        if (runs.Length > 0 && Interlocked.Exchange(ref _isReadingClock, 1) == 0)
        {
            await ((Task)support.LeaseClock.ReadAsync(_closing.Token).AsTask()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Volatile.Write(ref _isReadingClock, 0);
        }
    }

    /// <summary>Checks all services in one statement, so that the load of an idle node does not grow with the number of services.</summary>
    private async Task SearchAsync()
    {
        var takers = Array.FindAll(_services, workers => workers.MayTake);
        try
        {
            var names = Array.ConvertAll(takers, workers => workers.Service);
            var found = names.Length == 0
                ? []
                : await Store.BackgroundJobs.RunAsync(tables => FindFreeAsync(tables, names), _closing.Token).ConfigureAwait(false);
            foreach (var (workers, cursor) in takers.Zip(found))
            {
                workers.OnFound(cursor);
            }
        }
        catch (Exception exception) when (!_closing.IsCancellationRequested)
        {
            support.Health.OnNotReached(takers[0].Service, exception.Message);
        }
        catch (Exception)
        {
            // The store is closed.
        }

        Volatile.Write(ref _isSearching, 0);
    }

    /// <summary>Times only the statement. A wait for a connection is no reason to search less often.</summary>
    private async Task<IReadOnlyList<JobCursor>> FindFreeAsync(IJobTables tables, string[] services)
    {
        var startedAt = Clock.Monotonic();
        var found = await tables.FindFreeAsync(services, Clock.GetUtcNow()).ConfigureAwait(false);
        _grace.Observe(support.LeaseClock.Now, Clock.Monotonic());
        Volatile.Write(ref _nextSearchAt, startedAt.Ticks + Math.Min(PauseFactor * (Clock.Monotonic() - startedAt).Ticks, MaxPause.Ticks));
        return found;
    }
}
