using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Keys;

/// <summary>Keeps the <see cref="PauseGate"/> of a node equal to the store, and reports pauses in the log and as alarms. Thread-safe.</summary>
/// <remarks>
/// The poll uses the cluster's clock, so it costs nothing while a test moves its own clock. A writer asks all nodes to read at once, so
/// the poll matters only for a node that has missed that request, and after an import or a restore.
/// </remarks>
internal sealed class PauseWatcher : IDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <summary>Shorter than the time for which a writer waits for the confirmation.</summary>
    private static readonly TimeSpan RefreshTimeout = TimeSpan.FromMilliseconds(1_800);

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly StoreConnection _connection;
    private readonly NodeContext _node;
    private readonly Func<MeshView> _getView;
    private readonly ITimer _endTimer;
    private (string Kind, string Subject, string Text)[] _alarms = [];
    private byte[]? _state;
    private long _lastRead;
    private long _appliedRead;

    public PauseWatcher(StoreConnection connection, NodeContext node, Func<MeshView> getView)
    {
        (_connection, _node, _getView) = (connection, node, getView);
        _endTimer = node.RequestClock.CreateTimer(_ => OnEndDue(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    private PauseGate Gate => _connection.Pauses;

    /// <summary>Reads the pauses, and begins to poll. If the store does not answer, all work is held until it does.</summary>
    public async Task StartAsync()
    {
        Gate.Update(PauseTable.Unknown, []);
        await TryRefreshAsync().ConfigureAwait(false);
        WorkPool.Queue(static watcher => _ = watcher.PollAsync(), this, preferLocal: false);
    }

    /// <summary>Reads the pauses now. Returns false if the store has not answered in time.</summary>
    public async Task<bool> TryRefreshAsync()
    {
        using var timeout = new CancellationTokenSource(RefreshTimeout, _node.RequestClock);
        var read = TryReadAsync(timeout.Token);
        await ((Task)read).WaitAsync(timeout.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return read.IsCompleted && await read.ConfigureAwait(false);
    }

    /// <summary>Reads the pauses. Returns false if the store has not answered before the cancellation.</summary>
    public async Task<bool> TryReadAsync(CancellationToken cancellationToken)
    {
        var number = Interlocked.Increment(ref _lastRead);
        try
        {
            Apply(number, (await _connection.Store.PollAsync(PauseRow.Key, cancellationToken).ConfigureAwait(false)).State);
            return true;
        }
        catch (Exception exception) // the poll must continue
        {
            if (exception is not StoreUnavailableException && _connection.IsOpen) // the store's health reports an outage
            {
                _node.ThrottledLog.Of(PauseRow.Service).PausesUnreadable(exception.Message.TrimEnd('.'));
            }

            return false;
        }
    }

    /// <summary>Forgets all pauses, after a test has emptied the store.</summary>
    public void Clear() => Apply(Interlocked.Increment(ref _lastRead), state: null);

    public void Dispose()
    {
        _stop.Cancel(); // the source has no timer, so there is nothing to free
        _endTimer.Dispose();
    }

    private async Task PollAsync()
    {
        while (true)
        {
            await Task.Delay(PollInterval, _node.Clock, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (_stop.IsCancellationRequested)
            {
                return;
            }

            if (!_node.IsResetting)
            {
                await TryReadAsync(_stop.Token).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Uses the result of a read, unless a read that began later has ended first.</summary>
    private void Apply(long number, byte[]? state)
    {
        lock (_lock)
        {
            if (number < _appliedRead)
            {
                return;
            }

            _appliedRead = number;
            if (!state.AsSpan().SequenceEqual(_state))
            {
                var table = PauseRow.Parse(state);
                (_state, Gate.Stored) = (state, table ?? Gate.Stored);
                if (table is null)
                {
                    _node.Log.PausesUnreadable($"the state of {PauseRow.Key} is invalid. The next pause or resume replaces that state");
                }
            }

            Publish();
        }
    }

    private void OnEndDue()
    {
        lock (_lock)
        {
            Publish();
        }
    }

    private void Publish()
    {
        var now = _node.RequestClock.GetUtcNow();
        var (before, after) = (Gate.Table, Gate.Stored.WithoutEnded(now));
        if (before != after)
        {
            Gate.Update(after, LogChanges(before, after));
        }

        UpdateAlarms(after, now);
        if (after.NextEnd - now is { } left && !_stop.IsCancellationRequested)
        {
            // A timer has whole milliseconds and a maximum, and checks again if it fires early.
            var milliseconds = Math.Min(Math.Ceiling(left.TotalMilliseconds), TimeSpan.MillisecondsPerDay);
            _endTimer.Change(TimeSpan.FromMilliseconds(milliseconds), Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>Returns the targets that differ.</summary>
    private HashSet<PauseTarget> LogChanges(PauseTable before, PauseTable after)
    {
        var changed = new HashSet<PauseTarget>();
        foreach (var pause in after.Pauses.Except(before.Pauses))
        {
            changed.Add(pause.Target);
            _node.Log.WorkPaused(pause.Target, pause.EndText, pause.By, pause.Reason ?? "none");
        }

        foreach (var target in before.Pauses.Select(pause => pause.Target).Except(after.Pauses.Select(pause => pause.Target)))
        {
            changed.Add(target);
            _node.Log.WorkResumed(target);
        }

        foreach (var change in after.Limits.Except(before.Limits))
        {
            var size = change.Size.Describe();
            changed.Add(PauseTarget.Limit(change.Limit));
            _node.Log.LimitChanged(change.Limit, size, change.By, change.Reason ?? "none");
        }

        foreach (var change in before.Limits.Where(change => after.FindChange(change.Limit) is null))
        {
            changed.Add(PauseTarget.Limit(change.Limit));
            _node.Log.LimitReset(change.Limit);
        }

        return changed;
    }

    private void UpdateAlarms(PauseTable table, DateTimeOffset now)
    {
        (string Kind, string Subject, string Text)[] alarms = table.Count == 0 ? [] : [.. PauseRules.FindAlarms(table, _getView().Members, now)];
        foreach (var ended in _alarms.Where(known => !alarms.Any(alarm => (alarm.Kind, alarm.Subject) == (known.Kind, known.Subject))))
        {
            _node.Alarms.Clear(ended.Kind, ended.Subject);
        }

        foreach (var (kind, subject, text) in alarms)
        {
            if (_node.Alarms.Raise(kind, subject, text) && kind == PauseRules.IgnoredAlarm)
            {
                _node.Log.PauseIgnored(text);
            }
        }

        _alarms = alarms;
    }
}
