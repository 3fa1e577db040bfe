using System.Collections.Concurrent;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Workflows;

/// <summary>
/// Searches the store for instances of one workflow whose wait may be over: after keys have moved, which includes each deployment, and
/// once a minute. The instances therefore do not have to poll. Thread-safe.
/// </summary>
internal sealed class WaitWatch : IDisposable
{
    /// <summary>The number of wakes in flight, and of the oldest waiters of a limit that a patrol checks.</summary>
    private const int BatchSize = 32;

    private const int MaxDoublings = 7;

    private const string FailedAlarm = "workflow-failed";

    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ShortPause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongPause = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxFailurePause = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<string, bool> _leftLimits = new();
    private readonly WorkflowDefinition _definition;
    private readonly NodeContext _node;
    private readonly EngineHost _host;
    private readonly StepRunner _steps;
    private readonly BlockedInstances _blocked;
    private readonly ITimer _timer;
    private readonly Schedule _searches = new();
    private readonly Schedule _patrols = new();
    private volatile bool _isPatrolling;
    private volatile bool _hasPatrolFailed;
    private volatile bool _hasMissedBlocked;
    private int _failedSearches; // in a row, before the current search

    public WaitWatch(WorkflowDefinition definition, NodeContext node, EngineHost host, StepRunner steps, BlockedInstances blocked)
    {
        (_definition, _node, _host, _steps, _blocked) = (definition, node, host, steps, blocked);
        _timer = node.RequestClock.CreateTimer(_ => OnTick(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _timer.Change(Tick, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Returns the time from the start of one search of the worker queue to the start of the next search.</summary>
    /// <remarks>
    /// An idle node reads past the waiters of all other nodes, so the pause grows with the length of the queue. The pause doubles while
    /// searches fail, so that a search gets past waiters that can never be woken.
    /// </remarks>
    /// <param name="pagesRead">The pages that the search has read.</param>
    /// <param name="failedSearches">The number of consecutive searches with a failed offer, including this search.</param>
    public static TimeSpan GetSearchPause(int pagesRead, int failedSearches)
    {
        var reading = Tick * pagesRead;
        if (failedSearches == 0)
        {
            return LongPause + reading;
        }

        var pause = (ShortPause + reading) * (1 << Math.Min(failedSearches - 1, MaxDoublings));
        return pause < MaxFailurePause + reading ? pause : MaxFailurePause + reading;
    }

    /// <summary>Called when changed code has taken a step out of a limit's queue. The same probably applies to other waiters.</summary>
    public void OnLimitLeft(string limit) => _leftLimits[limit] = true;

    public void Dispose() => _timer.Dispose();

    private void OnTick()
    {
        if (_steps.IsDraining)
        {
            return;
        }

        _steps.Workers.OnTick();
        if (_host.Placement.Version is { } version)
        {
            StartDueWork(version, _node.RequestClock.Monotonic());
        }

        _timer.Change(Tick, Timeout.InfiniteTimeSpan);
    }

    private void StartDueWork(long version, TimeSpan now)
    {
        var workers = _steps.Workers;
        var failedSearches = workers.HasFailed ? _failedSearches + 1 : 0;
        if (_searches.IsDue(version, now, GetSearchPause(workers.PagesRead, failedSearches)) && workers.TrySearch())
        {
            _searches.Begin(version, now);
            _failedSearches = failedSearches;
        }

        if (!_isPatrolling && _patrols.IsDue(version, now, _hasPatrolFailed || !_leftLimits.IsEmpty ? ShortPause : LongPause))
        {
            var haveKeysMoved = _patrols.Begin(version, now) || _hasPatrolFailed;
            _isPatrolling = true;
            _host.Calls.Run(() => PatrolAsync(haveKeysMoved));
        }
    }

    private async Task PatrolAsync(bool haveKeysMoved)
    {
        try
        {
            await CheckLimitsAsync().ConfigureAwait(false);
            if (haveKeysMoved || _hasMissedBlocked)
            {
                _blocked.RemoveWhere(key => !_host.Placement.Owns(key));
                _hasMissedBlocked = !await WakeAllAsync(
                    WaitPlace.Blocked, SystemCalls.Remind, waiter => Owns(waiter) && !_blocked.Contains(waiter.Key)).ConfigureAwait(false);
            }

            await CheckFailedAsync().ConfigureAwait(false);
            _hasPatrolFailed = false;
        }
        catch (Exception exception) // nobody awaits this method
        {
            _hasPatrolFailed = true;
            Log(exception.Message);
        }

        _isPatrolling = false;
    }

    private async Task CheckFailedAsync()
    {
        var service = _definition.Service;
        if (await HasInstanceAsync(WaitPlace.KeptFailed).ConfigureAwait(false) || await HasInstanceAsync(WaitPlace.KeptTimedOut).ConfigureAwait(false))
        {
            _node.Alarms.Raise(
                FailedAlarm,
                service,
                $"Instances of the workflow '{service}' have failed or timed out, and stay until they are retried or deleted. List them with "
                + $"\"pbm background show {service} failed\".");
        }
        else
        {
            _node.Alarms.Clear(FailedAlarm, service);
        }

        async Task<bool> HasInstanceAsync(string place) => await _host.Index.CountAsync(new(place), limit: 1, default).ConfigureAwait(false) > 0;
    }

    private async Task CheckLimitsAsync()
    {
        var left = _leftLimits.Keys.Where(limit => _leftLimits.TryRemove(limit, out _)).ToHashSet();
        foreach (var oldest in await _host.Index.ListOldestOfLimitsAsync(default).ConfigureAwait(false))
        {
            var limit = oldest.Slot!.Limit;
            var (queue, isRemoved) = (WaitPlace.GetLimitQueue(limit), !_definition.Settings.Limits.ContainsKey(limit));
            if (isRemoved || left.Contains(limit))
            {
                await WakeAllAsync(queue, SystemCalls.Remind, waiter => Owns(waiter) && (isRemoved || HasOtherBuild(waiter)))
                    .ConfigureAwait(false);
                continue;
            }

            // A waiter whose ask was dropped sooner or later becomes one of the oldest.
            var page = await _host.Index.ReadAsync(queue, after: null, BatchSize, default).ConfigureAwait(false);
            var due = page.Waiters.Where(waiter => Owns(waiter) && (HasOtherBuild(waiter) || MayAskAgain(waiter)));
            await WakeAsync(due, SystemCalls.Remind).ConfigureAwait(false);
        }

        bool HasOtherBuild(WaitingInstance waiter) => waiter.Instance.Build != _definition.Build;

        bool MayAskAgain(WaitingInstance waiter) => WaitPlace.FindLimitWaiter(waiter.Instance)!.Due <= _node.RequestClock.GetUtcNow();
    }

    private bool Owns(WaitingInstance waiter) => _host.Placement.Owns(waiter.Key);

    /// <summary>Returns false if a wake has failed.</summary>
    private async Task<bool> WakeAllAsync(string queue, StoredCall call, Func<WaitingInstance, bool> condition)
    {
        QueryPosition? after = null;
        var areAllWoken = true;
        do
        {
            var page = await _host.Index.ReadAsync(queue, after, WaitIndex.PageSize, default).ConfigureAwait(false);
            areAllWoken &= await WakeAsync(page.Waiters.Where(condition), call).ConfigureAwait(false);
            after = page.Next;
        }
        while (after is not null && !_steps.IsDraining);

        return areAllWoken;
    }

    /// <summary>Returns false if a wake has failed. That instance is left to a later patrol, or to its own reminder.</summary>
    private async Task<bool> WakeAsync(IEnumerable<WaitingInstance> waiters, StoredCall call)
    {
        var areAllWoken = true;
        foreach (var batch in waiters.Chunk(BatchSize))
        {
            var failures = await Task.WhenAll(batch.Select(waiter => _host.Calls.TryCallAsync(_definition.Service, waiter.Key, call)))
                .ConfigureAwait(false);
            if (Array.Find(failures, failure => failure is not null) is { } first)
            {
                Log(first);
                areAllWoken = false;
            }
        }

        return areAllWoken;
    }

    private void Log(string failure)
    {
        if (!_steps.IsDraining)
        {
            _node.ThrottledLog.Of(_definition.Service).WaitersNotWoken(_definition.Service, failure);
        }
    }

    /// <summary>Is due when keys have moved, once more for the last commits of their former owner, and then after each pause.</summary>
    private sealed class Schedule
    {
        private long? _version;
        private TimeSpan _beganAt;
        private bool _repeats;

        public bool IsDue(long version, TimeSpan now, TimeSpan pause) =>
            version != _version || now - _beganAt >= (_repeats ? ShortPause : pause);

        /// <summary>Returns whether keys have moved recently.</summary>
        public bool Begin(long version, TimeSpan now)
        {
            var isRepetition = _repeats;
            _repeats = version != _version;
            (_version, _beganAt) = (version, now);
            return _repeats || isRepetition;
        }
    }
}
