using Mesh.Background;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Workflows;

/// <summary>Counts the workers of one workflow on this node, and offers each free worker to the next waiter. Thread-safe.</summary>
/// <remarks>A worker is free, offered to a key that is being woken, reserved by a turn that has not committed, or running.</remarks>
internal sealed class WorkerPool
{
    /// <summary>Leaves most of the service's queue-limit to callers.</summary>
    private const int MaxOffers = 128;

    private const int MaxPrepared = 32;

    /// <summary>An offer that has failed keeps its worker for this time, so that an outage does not run through the whole queue.</summary>
    private static readonly TimeSpan FailurePause = TimeSpan.FromMilliseconds(250);

    private readonly Lock _lock = new();
    private readonly WorkerQueue _queue = new();
    private readonly HashSet<string> _waking = [];
    private readonly HashSet<string> _offers = []; // the keys in _waking whose turns have not taken their workers
    private readonly HashSet<Worker> _reserved = [];
    private readonly WorkflowDefinition _definition;
    private readonly NodeContext _node;
    private readonly EngineHost _host;
    private readonly Func<bool> _mayBegin;
    private string? _wakingSuspect;
    private int _running;
    private int _preparing;
    private int _pagesRead;
    private bool _hasFailed;

    /// <param name="definition">The workflow.</param>
    /// <param name="node">This node.</param>
    /// <param name="host">The cluster and the store.</param>
    /// <param name="mayBegin">Whether the node takes further attempts.</param>
    public WorkerPool(WorkflowDefinition definition, NodeContext node, EngineHost host, Func<bool> mayBegin)
    {
        (_definition, _node, _host, _mayBegin) = (definition, node, host, mayBegin);
        host.Suspects.Exited += Dispatch;
        host.Pace?.Checked += Dispatch;
    }

    /// <inheritdoc cref="WorkerQueue.IsLong"/>
    public bool HasLongQueue => _queue.IsLong;

    /// <summary>Whether a worker is on its way to a step.</summary>
    public bool IsHandingOver
    {
        get
        {
            lock (_lock)
            {
                return _waking.Count > 0 || _reserved.Count > 0 || _queue.IsReading;
            }
        }
    }

    /// <summary>The number of pages since the last search began.</summary>
    public int PagesRead => Volatile.Read(ref _pagesRead);

    /// <summary>Whether an offer has failed since the last search began, so that a waiter is only in the store.</summary>
    public bool HasFailed => Volatile.Read(ref _hasFailed);

    private bool HasFreeWorker => _running + _reserved.Count + _offers.Count < _definition.Settings.Steps;

    /// <summary>Returns whether a step that was running in a crash must wait until the cluster can afford another crash.</summary>
    public bool IsPaced(int lapses) => GetKind(lapses) is { } kind && _host.Pace?.CanBegin(kind) == false;

    /// <summary>Reserves a worker for a step; returns null if the step must wait.</summary>
    public Worker? TryReserve(string key, int lapses)
    {
        lock (_lock)
        {
            if (!_mayBegin() || !(HasFreeWorker || _offers.Contains(key)) || !TryEnter(lapses, out var isAlone))
            {
                return null;
            }

            var worker = new Worker(_node.RequestClock.Monotonic(), SuspectSteps.IsSuspect(lapses), isAlone) { Kind = GetKind(lapses) };
            _offers.Remove(key);
            _reserved.Add(worker);
            return worker;
        }
    }

    /// <summary>Uses a reservation, unless it was canceled. <see cref="EndSuspicion"/> must follow.</summary>
    public bool TryBegin(Worker worker)
    {
        lock (_lock)
        {
            var isReserved = _reserved.Remove(worker);
            _running += isReserved ? 1 : 0;
            return isReserved;
        }
    }

    /// <summary>Frees a running worker.</summary>
    public void End()
    {
        lock (_lock)
        {
            _running--;
            Dispatch(); // under the lock, so that no new step overtakes the queue
        }
    }

    /// <summary>Frees a worker, unless its attempt has begun.</summary>
    public void Cancel(Worker worker)
    {
        if (!TryBegin(worker))
        {
            return;
        }

        End();
        EndSuspicion(worker);
    }

    /// <summary>Lets other suspects begin, if the worker's step was running in a crash. Call it once.</summary>
    public void EndSuspicion(Worker worker)
    {
        if (worker.Kind is { } kind)
        {
            _host.Pace?.End(kind);
        }

        if (worker.IsSuspect)
        {
            _host.Suspects.Exit();
        }
    }

    /// <summary>Called after the commit of a turn.</summary>
    public void OnCommitted(string key, Instance before, Instance after)
    {
        if (WaitPlace.FindQueuedAt(before) is null && WaitPlace.FindQueuedAt(after) is null)
        {
            return;
        }

        lock (_lock)
        {
            _queue.Update(key, before, after, _waking.Contains(key));
            Dispatch();
        }
    }

    /// <summary>Reads the stored queue from its start. Returns false, and does nothing, while a read is in progress.</summary>
    public bool TrySearch()
    {
        lock (_lock)
        {
            if (_queue.IsReading)
            {
                return false;
            }

            (_pagesRead, _hasFailed) = (0, false);
            _queue.Rewind(WaitIndex.GetPosition(WaitPlace.Worker));
            Dispatch();
            return true;
        }
    }

    /// <summary>Drops the waiters in memory, and cancels all reservations.</summary>
    public void Clear()
    {
        Worker[] reserved;
        lock (_lock)
        {
            _queue.Clear();
            reserved = [.. _reserved];
        }

        Array.ForEach(reserved, Cancel);
    }

    /// <summary>Cancels the reservations whose leases are over, such as those of a commit that has failed.</summary>
    public void OnTick()
    {
        var now = _node.RequestClock.Monotonic();
        Worker[] expired;
        lock (_lock)
        {
            expired = [.. _reserved.Where(worker => now - worker.ReservedAt > WorkflowLimits.MinLease)];
        }

        Array.ForEach(_definition.Safeguards.IsOn(Safeguard.StepsBeginWithinLease) ? expired : [], Cancel);
        Dispatch();
    }

    private static SuspectKind? GetKind(int lapses) => lapses switch
    {
        0 => null,
        _ => SuspectSteps.IsSuspect(lapses) ? SuspectKind.LoneStep : SuspectKind.Step,
    };

    /// <summary>Returns whether a step may begin as far as its crashes are concerned, and counts it as running.</summary>
    private bool TryEnter(int lapses, out bool isAlone)
    {
        isAlone = false;
        if (GetKind(lapses) is not { } kind)
        {
            return true;
        }

        if (_host.Pace?.TryBegin(kind) == false)
        {
            return false;
        }

        if (kind == SuspectKind.Step || _host.Suspects.TryEnter(lapses, out isAlone))
        {
            return true;
        }

        _host.Pace?.End(kind);
        return false;
    }

    /// <summary>Decides under the lock, and leaves all I/O to other threads.</summary>
    private void Dispatch()
    {
        lock (_lock)
        {
            if (!_mayBegin())
            {
                return;
            }

            while (_queue.Count > 0 && HasFreeWorker && _waking.Count < MaxOffers && FindNext() is { } waiter)
            {
                _queue.Remove(waiter.Key);
                _waking.Add(waiter.Key);
                _offers.Add(waiter.Key);
                _wakingSuspect = waiter.IsSuspect ? waiter.Key : _wakingSuspect;
                _host.Calls.Run(() => OfferAsync(waiter.Key));
            }

            foreach (var waiter in _queue.Count == 0 ? [] : _queue.Ordinary.Take(Math.Min(_definition.Settings.Steps, MaxPrepared)))
            {
                if (!waiter.IsPrepared && _preparing < MaxPrepared)
                {
                    waiter.IsPrepared = true;
                    _preparing++;
                    _host.Calls.Run(() => PrepareAsync(waiter.Key));
                }
            }

            // While this node must not wake stored instances, the queue keeps its position. A later tick continues from there.
            if (_host.Placement.Version is not null && _queue.BeginRead() is { } position)
            {
                _host.Calls.Run(() => ReadAsync(position));
            }
        }
    }

    private WorkerQueue.Waiter? FindNext()
    {
        if (_wakingSuspect is null && _queue.FirstSuspect is { } suspect && !_waking.Contains(suspect.Key)
            && _host.Suspects.CanEnter(suspect.Lapses) && _host.Pace?.CanBegin(SuspectKind.LoneStep) != false)
        {
            return suspect;
        }

        return FindFirst(_queue.Lost) is { } lost && _host.Pace?.CanBegin(SuspectKind.Step) != false ? lost : FindFirst(_queue.Ordinary);
    }

    private WorkerQueue.Waiter? FindFirst(IEnumerable<WorkerQueue.Waiter> waiters) =>
        waiters.FirstOrDefault(waiter => !_waking.Contains(waiter.Key));

    private async Task OfferAsync(string key)
    {
        var failure = await _host.Calls.TryCallAsync(_definition.Service, key, SystemCalls.Wake).ConfigureAwait(false);
        if (failure is not null)
        {
            await PauseAsync($"key '{key}': {failure}").ConfigureAwait(false);
        }

        lock (_lock)
        {
            _waking.Remove(key);
            _offers.Remove(key);
            _wakingSuspect = _wakingSuspect == key ? null : _wakingSuspect;
            _hasFailed |= failure is not null;
            Dispatch();
        }
    }

    private async Task PrepareAsync(string key)
    {
        await _host.Calls.TryCallAsync(_definition.Service, key, SystemCalls.Prepare).ConfigureAwait(false);
        lock (_lock)
        {
            _preparing--;
        }
    }

    private async Task ReadAsync(QueryPosition position)
    {
        WaitPage page;
        try
        {
            page = await _host.Index.ReadAsync(WaitPlace.Worker, position, WaitIndex.PageSize, default).ConfigureAwait(false);
            page = page with { Waiters = [.. page.Waiters.Where(waiter => _host.Placement.Owns(waiter.Key))] };
        }
        catch (Exception exception) // nobody awaits this method, and the read must end
        {
            page = new([], position);
            await PauseAsync(exception.Message).ConfigureAwait(false);
        }

        lock (_lock)
        {
            _pagesRead += page.Next == position ? 0 : 1;
            _queue.EndRead(page with { Waiters = [.. page.Waiters.Where(waiter => !_waking.Contains(waiter.Key))] });
            Dispatch();
        }
    }

    private Task PauseAsync(string failure)
    {
        if (!_mayBegin())
        {
            return Task.CompletedTask;
        }

        _node.ThrottledLog.Of(_definition.Service).WaitersNotWoken(_definition.Service, failure);
        return Task.Delay(FailurePause, _node.RequestClock);
    }
}

/// <summary>The permission to run one attempt on this node.</summary>
internal sealed class Worker(TimeSpan reservedAt, bool isSuspect, bool isAlone)
{
    public TimeSpan ReservedAt => reservedAt;

    /// <summary>Whether the attempt has entered <see cref="SuspectSteps"/>.</summary>
    public bool IsSuspect => isSuspect;

    /// <summary>How the attempt has entered <see cref="SuspectPace"/>; null if its step was not running in a crash.</summary>
    public SuspectKind? Kind { get; init; }

    /// <inheritdoc cref="OpenOperation.RunsAlone"/>
    public bool IsAlone => isAlone;
}
