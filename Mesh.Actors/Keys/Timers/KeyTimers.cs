using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Telemetry;

namespace Mesh.Keys;

/// <summary>Runs the timers of one active key. The key has at most one timer turn at a time, so ticks cannot pile up. Thread-safe.</summary>
internal sealed class KeyTimers(TypedService service, string key, ServedKey served, ThrottledLog log) : IReplySink
{
    /// <summary>The pause after a turn that did not run, for example because the node has no lease.</summary>
    private static readonly TimeSpan RefusalPause = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// How long timers continue while another node serves the key. Nothing deactivates a key on a node that has only stood in for the
    /// owner, so its timers need this limit.
    /// </summary>
    private static readonly TimeSpan MaxTimeElsewhere = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private readonly TimerTable _table = new();
    private ITimer? _alarm;
    private bool _hasTurn;
    private bool _hasTurnRun;
    private string? _ticking;
    private TimeSpan? _elsewhereSince;
    private bool _isStopped;

    public bool IsEmpty => _table.Count == 0;

    /// <summary>Called when the timers have ended because another node serves the key.</summary>
    public Action? OnAbandoned { get; init; }

    private TimeSpan Now => service.Clock.Monotonic();

    public string[] GetNames()
    {
        lock (_lock)
        {
            return [.. _table.Names];
        }
    }

    /// <summary>Applies the changes of a request that has succeeded.</summary>
    public void Apply(TimerChanges changes)
    {
        lock (_lock)
        {
            if (_isStopped)
            {
                return;
            }

            var before = _table.Count;
            changes.ApplyTo(_table, Now);
            service.Live.AddTimers(_table.Count - before);
            ScheduleTurn(minDelay: TimeSpan.Zero);
        }
    }

    /// <summary>Returns the call for the timer turn that is running; null if its timer has been stopped or postponed meanwhile.</summary>
    public (byte[] Payload, ScheduledMetadata Metadata)? TakeDue()
    {
        lock (_lock)
        {
            var before = _table.Count;
            var (now, due) = (Now, _table.NextDue);
            var tick = _table.TakeDue(now);
            (_hasTurnRun, _ticking) = (true, tick?.Name);
            if (tick is { Skipped: > 0 and var skipped })
            {
                service.Live.OnTicksSkipped(skipped);
            }

            if (_table.Count != before)
            {
                service.Live.AddTimers(-1);
            }

            if (tick?.Setting is not { } setting)
            {
                return null;
            }

            var lateness = now - due.GetValueOrDefault();
            return (setting.Payload, new ScheduledMetadata(setting.Metadata?.Context, service.Clock.GetUtcNow() - lateness));
        }
    }

    /// <summary>Ends the current timers. The key can start new ones.</summary>
    public void CancelAll()
    {
        lock (_lock)
        {
            Clear();
        }
    }

    /// <summary>Ends all timers permanently.</summary>
    public void Stop()
    {
        lock (_lock)
        {
            _isStopped = true;
            Clear();
            _alarm?.Dispose();
        }
    }

    /// <summary>Called when a timer turn has ended, or was refused.</summary>
    public void Reply(ulong id, in AttemptReply answer)
    {
        served.OnTimerTurnEnded();
        string? ticked;
        bool isAbandoned;
        lock (_lock)
        {
            ticked = _ticking;
            _elsewhereSince = answer.Reason == Reason.Moved ? _elsewhereSince ?? Now : null;
            isAbandoned = _elsewhereSince is { } since && Now - since >= MaxTimeElsewhere;
            if (isAbandoned)
            {
                Clear();
            }

            var pause = _hasTurnRun ? TimeSpan.Zero : RefusalPause;
            (_hasTurn, _hasTurnRun, _ticking) = (false, false, null);
            ScheduleTurn(pause);
        }

        if (isAbandoned)
        {
            OnAbandoned?.Invoke();
        }

        if (ticked is not null)
        {
            Report(ticked, answer);
        }
    }

    private void Report(string timer, in AttemptReply answer)
    {
        service.Live.OnTick(hasSucceeded: answer.Outcome == Outcome.Replied);

        // The host has logged an exception, and a key that moves is not a failure.
        if (answer.Outcome != Outcome.Replied && answer.Reason is not (Reason.HandlerThrew or Reason.Moved))
        {
            log.Of($"{served.Service} tick").TickFailed(timer, key, served.Service, answer.Detail ?? $"{answer.Reason}");
        }
    }

    private void Clear()
    {
        service.Live.AddTimers(-_table.Count);
        _table.Clear();
        _elsewhereSince = null;
    }

    /// <summary>Starts a turn now, or sets the alarm for it. Called under the lock.</summary>
    private void ScheduleTurn(TimeSpan minDelay)
    {
        if (_hasTurn || _table.NextDue is not { } due)
        {
            return;
        }

        var delay = due - Now;
        delay = delay > minDelay ? delay : minDelay;
        if (delay <= TimeSpan.Zero)
        {
            _hasTurn = true;
            served.StartTimerTurn(this);
            return;
        }

        if (_alarm is null)
        {
            using (CallersContext.Hide()) // the alarm must not keep the current request alive
            {
                _alarm = service.Clock.CreateTimer(
                    static timers => ((KeyTimers)timers!).OnAlarm(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            }
        }

        _alarm.Change(TimeSpan.FromMilliseconds(Math.Ceiling(delay.TotalMilliseconds)), Timeout.InfiniteTimeSpan);
    }

    private void OnAlarm()
    {
        lock (_lock)
        {
            ScheduleTurn(minDelay: TimeSpan.Zero); // system timers can be early, and then this sets the alarm again
        }
    }
}
