using Mesh.Keys;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>Takes as many jobs of a stateless service as the service has free slots on this node. Thread-safe.</summary>
/// <param name="host">Has the slots, which the jobs share with the messages of the service.</param>
/// <param name="service">Runs the methods.</param>
/// <param name="support">The components of the node.</param>
/// <param name="getView">Returns the members of the cluster.</param>
/// <param name="cancellationToken">Ends the waits for the store.</param>
internal sealed class JobWorkers(KeyedHost host, IKeyRequests service, JobSupport support, Func<MeshView> getView, CancellationToken cancellationToken)
    : IJobWorkers
{
    private const int MaxTake = 128;

    /// <summary>A busy node tells other nodes of this many new jobs between two searches. Their own searches find the other jobs.</summary>
    private const int MaxPassedOn = 32;

    private readonly Lock _lock = new();
    private readonly JobCursors _cursors = new();
    private readonly SkippedJobs _skipped = new();
    private readonly HashSet<JobRun> _runs = [];
    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _adoptedSlots;
    private int _announced; // new jobs since the last take began
    private int _passedOn;
    private long _endedRuns;
    private volatile bool _isTaking;
    private volatile bool _isStopping;

    public string Service => host.Definition.Name;

    /// <inheritdoc/>
    public bool IsEnabled => Store.BackgroundJobs.Tables.HasQueue && getView().Services.TryGetValue(Service, out var offered)
        && !ServiceFacts.Get(offered).AnyStoresState;

    /// <summary>Whether this node may take jobs now. A lease needs only the store, so a replica takes jobs in any cluster.</summary>
    public bool MayTake => !_isStopping && !support.Connection.Pauses.HoldsMail(Service) && IsEnabled
        && host is { IsSuspended: false, MissingStore: null, Strict: { HasLease: true, StandsAside: false } }
        && getView().Services.GetValueOrDefault(Service)?.Members.FirstOrDefault(member => member.Name == support.Node.Name) is { } self
        && (self.IsReplica || support.Connection.Sharing.RunsMail(Service));

    public WaitingKeys WaitingKeys { get; } = new(host, support);

    /// <summary>Whether another node could run a job for which this node has no free slot.</summary>
    public bool HasPeers => getView().Services.GetValueOrDefault(Service) is { Members.Length: > 1 };

    public bool IsTaking => _isTaking;

    public long EndedRuns => Interlocked.Read(ref _endedRuns);

    private StateStore Store => support.Connection.Store;

    private TimeProvider Clock => support.Node.RequestClock;

    private int FreeSlots => host.Background.Limit - host.Background.Count.Running + _adoptedSlots;

    public JobRun[] ListRuns()
    {
        lock (_lock)
        {
            return [.. _runs];
        }
    }

    /// <inheritdoc/>
    public bool OnEnqueued()
    {
        bool needsOtherNode;
        lock (_lock)
        {
            _cursors.OnEnqueued();
            needsOtherNode = (++_announced > FreeSlots || _isStopping) && _passedOn++ < MaxPassedOn;
        }

        OnSlotFreed();
        return !needsOtherNode;
    }

    /// <summary>Receives the result of a search.</summary>
    public void OnFound(JobCursor found)
    {
        lock (_lock)
        {
            _cursors.Add(found);
            _passedOn = 0;
        }

        OnSlotFreed();
    }

    /// <inheritdoc/>
    public bool TryAdoptSlot()
    {
        lock (_lock)
        {
            if (!_cursors.HasWork)
            {
                return false;
            }

            _adoptedSlots++;
        }

        OnSlotFreed();
        return true;
    }

    /// <inheritdoc/>
    public void OnSlotFreed()
    {
        lock (_lock)
        {
            if (_isTaking || !_cursors.HasWork || FreeSlots == 0)
            {
                return;
            }

            _isTaking = true;
        }

        WorkPool.Queue(static workers => _ = workers.TakeAllAsync(), this, preferLocal: false);
    }

    /// <summary>Takes no further job. The task completes when all attempts have ended.</summary>
    public Task StopAsync()
    {
        lock (_lock)
        {
            _isStopping = true;
            CompleteIfStopped();
        }

        return _stopped.Task;
    }

    private async Task TakeAllAsync()
    {
        while (BeginTake() is var (from, limit))
        {
            try
            {
                await TakeAsync(from, limit).ConfigureAwait(false);
            }
            catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
            {
                support.Health.OnNotReached(Service, exception.Message); // the next search finds the jobs again
            }
            catch (Exception)
            {
                // The store is closed.
            }
        }
    }

    /// <summary>Returns the next take. Otherwise ends the series of takes, and returns the slots that were not needed.</summary>
    private (JobCursor From, int Limit)? BeginTake()
    {
        int unused;
        lock (_lock)
        {
            if (_cursors.HasWork && !MayTake)
            {
                _cursors.Clear();
            }

            _announced = 0;
            if (_cursors.HasWork && FreeSlots is > 0 and var free)
            {
                return (_cursors.BeginTake(), Math.Min(free, MaxTake));
            }

            (unused, _adoptedSlots, _isTaking) = (_adoptedSlots, 0, false);
            CompleteIfStopped();
        }

        for (; unused > 0; unused--)
        {
            host.Background.Release();
        }

        return null;
    }

    private async Task TakeAsync(JobCursor from, int limit)
    {
        var leaseEnd = DateTimeOffset.MinValue;
        using var deadline = new StoreDeadline(Clock, BackgroundTimeouts.Load, cancellationToken);
        await support.LeaseClock.ReadAsync(deadline.OrStopped).ConfigureAwait(false);
        var skipped = _skipped.List(Clock.Monotonic(), getView().Services.GetValueOrDefault(Service)?.RingVersion ?? 0);
        var taken = await Store.BackgroundJobs.RunAsync(
            tables =>
            {
                leaseEnd = JobLease.GetEnd(support.LeaseClock.Now);
                return tables.TakeAsync(new(Service, from, limit, Clock.GetUtcNow(), leaseEnd) { Skipped = skipped });
            },
            deadline.OrStopped).ConfigureAwait(false);
        var rows = RowCodec.Decode(taken);
        lock (_lock)
        {
            _cursors.EndTake(rows, limit);
        }

        foreach (var row in rows)
        {
            var run = new JobRun(new(Store, row, leaseEnd, cancellationToken), host, service, support, _skipped, OnEnded);
            if (!TryStart(run))
            {
                await run.HandBackAsync().ConfigureAwait(false);
            }
        }
    }

    /// <summary>Returns false if the node stops, or if a key has taken the slot meanwhile. Another node may have a free worker.</summary>
    private bool TryStart(JobRun run)
    {
        lock (_lock)
        {
            if (_isStopping || (_adoptedSlots == 0 && !host.Background.TryAcquire()))
            {
                return false;
            }

            _adoptedSlots = Math.Max(0, _adoptedSlots - 1);
            _runs.Add(run);
            support.Leases.Add(run.Lease);
        }

        run.Start();
        return true;
    }

    private void OnEnded(JobRun run)
    {
        var isDue = run.Lease.RetryAt <= Clock.GetUtcNow(); // for example, for its failure handler
        support.Leases.Remove(run.Lease);
        Interlocked.Increment(ref _endedRuns);
        lock (_lock)
        {
            _runs.Remove(run);
            _cursors.Add(new(Ready: null, isDue ? run.Lease.RetryAt : null));
            CompleteIfStopped();
        }

        host.Background.Release();
    }

    private void CompleteIfStopped()
    {
        if (_isStopping && !_isTaking && _runs.Count == 0)
        {
            _stopped.TrySetResult();
        }
    }
}
