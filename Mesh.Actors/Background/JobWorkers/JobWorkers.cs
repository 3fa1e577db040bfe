using System.Diagnostics.CodeAnalysis;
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
[SuppressMessage("Reliability", "CA1001", Justification = "The source has no timer and no link, so there is nothing to free.")]
internal sealed class JobWorkers(KeyedHost host, IKeyRequests service, JobSupport support, Func<MeshView> getView, CancellationToken cancellationToken)
    : IJobWorkers
{
    private const int MaxTake = 128;

    /// <summary>A busy node tells other nodes of this many new jobs between two searches. Their own searches find the other jobs.</summary>
    private const int MaxPassedOn = 32;

    /// <summary>The number of ended jobs that may wait for the store without a slot. A store that stalls then stops the takes.</summary>
    private const int MaxEnding = 256;

    private readonly Lock _lock = new();
    private readonly JobCursors _cursors = new();
    private readonly SkippedJobs _skipped = new();
    private readonly HashSet<JobRun> _runs = [];
    private readonly Dictionary<JobLease, JobRun> _suspects = []; // they wait for a place, and have no slot
    private readonly CancellationTokenSource _stopping = new();
    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _adoptedSlots;
    private int _announced; // new jobs since the last take began
    private int _passedOn;
    private int _openOffers;
    private long _endedRuns;
    private volatile bool _isTaking;
    private volatile bool _isStopping;

    public string Service => host.Definition.Name;

    /// <inheritdoc/>
    public bool IsEnabled => getView().Services.TryGetValue(Service, out var offered) && !ServiceFacts.Get(offered).AnyStoresState;

    /// <summary>Whether this node may take jobs now. A lease needs only the store, so a replica takes jobs in any cluster.</summary>
    public bool MayTake => !_isStopping && !support.Connection.Pauses.HoldsMail(Service) && IsEnabled
        && host is { IsSuspended: false, MissingStore: null, Strict: { HasLease: true, StandsAside: false } }
        && getView().Services.GetValueOrDefault(Service)?.Members.FirstOrDefault(member => member.Name == support.Node.Name) is { } self
        && (self.IsReplica || support.Connection.Sharing.RunsMail(Service));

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

    /// <summary>Returns the attempts, and the suspects that wait for a place.</summary>
    public JobRun[] ListLeased()
    {
        lock (_lock)
        {
            return [.. _runs, .. _suspects.Values];
        }
    }

    /// <inheritdoc/>
    public bool OnEnqueued(long? number, DateTimeOffset? due)
    {
        bool needsOtherNode;
        lock (_lock)
        {
            _cursors.OnEnqueued(new(number, due));
            needsOtherNode = (++_announced > FreeSlots || _isStopping) && _passedOn++ < MaxPassedOn;
        }

        OnSlotFreed();
        return !needsOtherNode;
    }

    /// <inheritdoc/>
    public RunOffer? TryOfferRun(OutgoingMessage job)
    {
        if (!MayTake || !support.LeaseClock.IsKnown)
        {
            return null;
        }

        lock (_lock)
        {
            if (_isStopping || _isTaking || _cursors.HasWork || !host.Background.TryReserve()) // a new job passes no backlog
            {
                return null;
            }

            _openOffers++;
        }

        return new OfferedJob(job, host.Background, support, cancellationToken) { TryStart = TryStartOffered, OnEnded = OnOfferEnded }
            .CreateOffer(_stopping.Token);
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

    /// <summary>Takes no further job. The task completes when all attempts have ended, and all waiting suspects are returned.</summary>
    public Task StopAsync()
    {
        JobRun[] suspects;
        lock (_lock)
        {
            _isStopping = true;
            suspects = [.. _suspects.Values];
            _suspects.Clear();
            CompleteIfStopped();
        }

        WorkPool.Cancel(_stopping);
        return Task.WhenAll(suspects.Select(HandBackAsync).Append(_stopped.Task));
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
        var rows = WorkRow.From(taken);
        lock (_lock)
        {
            _cursors.EndTake(rows, limit);
        }

        foreach (var row in rows)
        {
            var lease = new JobLease(Store, row, leaseEnd, cancellationToken);
            var run = CreateRun(lease, row.Tries.UnknownEnds == 0 ? null : CreateGate(lease));
            if (!TryStart(run, hasSlot: false))
            {
                await run.HandBackAsync().ConfigureAwait(false);
            }
        }
    }

    /// <summary>Returns false if the node stops, or if a key has taken the slot meanwhile. Another node may have a free worker.</summary>
    private bool TryStart(JobRun run, bool hasSlot)
    {
        lock (_lock)
        {
            if (_isStopping || (!hasSlot && _adoptedSlots == 0 && !host.Background.TryAcquire()))
            {
                return false;
            }

            _adoptedSlots = Math.Max(0, _adoptedSlots - (hasSlot ? 0 : 1));
            _runs.Add(run);
            support.Leases.Add(run.Lease, support.Node.Name);
        }

        run.Start();
        return true;
    }

    private bool TryStartOffered(JobLease lease) => TryStart(CreateRun(lease, gate: null), hasSlot: true);

    private void OnOfferEnded()
    {
        lock (_lock)
        {
            _openOffers--;
            CompleteIfStopped();
        }
    }

    private JobRun CreateRun(JobLease lease, SuspectGate? gate) =>
        new(lease, host, service, support, _skipped, OnEnded) { Gate = gate, MayFreeSlotEarly = HasFewEnding };

    private bool HasFewEnding()
    {
        lock (_lock)
        {
            return _runs.Count < host.Background.Limit + MaxEnding;
        }
    }

    private SuspectGate CreateGate(JobLease lease) => new(support.Suspects, () => ResumeAsync(lease), Clock, Store.Resumption, _stopping.Token);

    /// <summary>Starts a suspect again that has been invited to a place. The task completes when that run has ended.</summary>
    private async Task ResumeAsync(JobLease lease)
    {
        var slot = new SlotWait(Store.Resumption);
        var entry = host.Background.Acquire(slot);
        await (entry == Entry.Waits ? slot.Task : Task.CompletedTask).ConfigureAwait(false);

        // The invitation can overtake the end of the run that has asked for it.
        await (Array.Find(ListRuns(), run => run.Lease == lease)?.Ended ?? Task.CompletedTask).ConfigureAwait(false);
        JobRun? run = null;
        lock (_lock)
        {
            if (_suspects.Remove(lease, out var waiting))
            {
                _runs.Add(run = CreateRun(lease, waiting.Gate));
            }
        }

        if (run is not null && entry != Entry.Full)
        {
            run.Start();
            await run.Ended.ConfigureAwait(false);
        }
        else if (run is not null)
        {
            await HandBackAsync(run).ConfigureAwait(false);
            Forget(run);
        }
        else if (entry != Entry.Full)
        {
            host.Background.Release();
        }
    }

    private async Task HandBackAsync(JobRun suspect)
    {
        await suspect.HandBackAsync().ConfigureAwait(false);
        support.Leases.OnEnded(suspect.Lease);
    }

    private void OnEnded(JobRun run)
    {
        if (!run.AwaitsPlace)
        {
            support.Leases.OnEnded(run.Lease);
            Interlocked.Increment(ref _endedRuns);
        }

        // Only the cancellation of a job that has not succeeded can wait for a generated ID.
        var key = run.Lease.Row.Key;
        if (!run.AwaitsPlace && (run.Lease.RetryAt is not null || !JobKeys.IsGenerated(key.Key)))
        {
            support.Notices.RequestAdmission(key);
        }

        Forget(run);
        run.FreeSlot();
        OnSlotFreed(); // the job may be due again
    }

    private void Forget(JobRun run)
    {
        var isDue = run.Lease.RetryAt <= Clock.GetUtcNow(); // for example, for its failure handler
        lock (_lock)
        {
            _runs.Remove(run);
            _cursors.Add(new(Ready: null, isDue ? run.Lease.RetryAt : null));
            if (run.AwaitsPlace && !_isStopping)
            {
                _suspects[run.Lease] = run;
            }

            CompleteIfStopped();
        }
    }

    private void CompleteIfStopped()
    {
        if (_isStopping && !_isTaking && _runs.Count == 0 && _openOffers == 0)
        {
            _stopped.TrySetResult();
        }
    }

    /// <summary>Completes when a slot has been passed to a suspect.</summary>
    private sealed class SlotWait(TaskCreationOptions resumption) : TaskCompletionSource(resumption), IThreadPoolWorkItem
    {
        public void Execute() => SetResult();
    }
}
