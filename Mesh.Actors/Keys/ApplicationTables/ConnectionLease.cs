using Mesh.Contracts;
using Mesh.Primitives;
using Npgsql;

namespace Mesh.Keys;

/// <summary>
/// The use of the <see cref="ConnectionBudget"/> by one mailbox turn or one attempt of a step. The lease has a place while its work has a
/// connection, and gives the place back when the work waits for something else. Thread-safe.
/// </summary>
/// <remarks>All connections of the work share one place, so work that has a connection never waits for the budget.</remarks>
/// <param name="budget">The node's budget.</param>
/// <param name="service">The service or the workflow.</param>
/// <param name="hasPlace">Whether the caller has already acquired a place.</param>
internal sealed class ConnectionLease(ConnectionBudget budget, string service, bool hasPlace = false) : IDisposable
{
    /// <summary>How long work keeps its place without a connection, so that it does not queue again for each statement.</summary>
    public static readonly TimeSpan IdleTime = TimeSpan.FromMilliseconds(25);

    private static readonly AsyncLocal<ConnectionLease?> Flow = new();

    private readonly Lock _lock = new();
    private readonly bool _keepsPlace = hasPlace && budget.KeepsPlaces(service);
    private HashSet<object>? _uses; // the connections that are open, or wait to be opened
    private TaskCompletionSource? _wait; // not null while the lease is in the budget's queue
    private ITimer? _idleTimer;
    private TimeSpan? _methodEndsAt; // monotonic time
    private bool _hasPlace = hasPlace;
    private bool _hasEnded;

    /// <summary>The lease of the running code. A method that background work calls can inherit the flow, but is not background work.</summary>
    public static ConnectionLease? Current =>
        Flow.Value is { } lease && (RunningCall.Own is not { } call || call.Service == lease.Service) ? lease : null;

    public ConnectionBudget Budget => budget;

    /// <summary>Called with true when a wait for a place begins, and with false when that wait ends. It must be brief.</summary>
    public Action<bool>? OnWaiting { get; init; }

    /// <summary>Called when the work runs a command through Npgsql, after <see cref="CommandListener.Start"/>. It must be brief.</summary>
    public Action? OnCommand { get; set; }

    /// <summary>Whether a step has yet to reach its first incomplete await. On a busy node, that can take long.</summary>
    public bool IsStarting { get; set; }

    private string Service => service;

    /// <summary>Makes this lease the current lease, until the calling asynchronous method returns.</summary>
    public void Enter() => Flow.Value = this;

    /// <summary>Called when the method of a message or a reminder starts. Its time keeps running, so its waits are limited.</summary>
    public void OnMethodStarted(TimeSpan timeLeft)
    {
        lock (_lock)
        {
            _methodEndsAt = budget.Clock.Monotonic() + timeLeft;
            StartIdleTimer();
        }
    }

    /// <summary>Waits for a place. <see cref="Close"/> or the end of the lease must follow.</summary>
    /// <param name="use">Identifies the connection.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="NpgsqlException">A method has got no place in time. As with an exhausted pool, that uses no attempt.</exception>
    public async ValueTask OpenAsync(object use, CancellationToken cancellationToken)
    {
        if (BeginWait(use) is not (var wait, var maxWait))
        {
            return;
        }

        budget.Log.Of($"{service} connections").ConnectionBudgetReached(service, budget.Count.Limit);
        try
        {
            await wait.WaitAsync(maxWait, budget.Clock, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException timeout)
        {
            budget.Log.Of(service).ConnectionBudgetExceeded(service, budget.Count.Limit);
            if (!TryExceed())
            {
                Close(use);
                throw new NpgsqlException(
                    $"Cannot open a connection for '{service}', because background work uses the node's whole budget of connections. "
                    + "Shorten the transactions, or raise mesh.state.background-connections.",
                    timeout);
            }
        }
        catch (OperationCanceledException)
        {
            Close(use);
            throw;
        }
    }

    /// <summary>Counts a connection whose code cannot wait.</summary>
    public void OpenNow(object use)
    {
        lock (_lock)
        {
            if (AddUse(use))
            {
                budget.AcquireNow(service);
                _hasPlace = true;
                LeaveQueue();
            }
        }
    }

    /// <summary>Ends the use of a connection. Ignores a connection that the lease does not have.</summary>
    public void Close(object use)
    {
        lock (_lock)
        {
            if (_uses?.Remove(use) == true && _uses.Count == 0)
            {
                LeaveQueue();
                StartIdleTimer();
            }
        }
    }

    /// <summary>Cancels the wait of work that Mesh gives up on, so that the work opens no connection.</summary>
    public void CancelWait()
    {
        lock (_lock)
        {
            _wait?.TrySetCanceled();
            LeaveQueue();
        }
    }

    /// <summary>Frees the place. Code that still runs afterward is not limited.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _hasEnded = true;
            _uses = null;
            _idleTimer?.Dispose();
            LeaveQueue();
        }

        ReleaseIfUnused();
    }

    private bool TryExceed()
    {
        lock (_lock)
        {
            if (!_hasEnded && !_hasPlace && budget.TryExceed(service))
            {
                _hasPlace = true;
                LeaveQueue();
            }

            return _hasEnded || _hasPlace;
        }
    }

    /// <summary>Returns whether the connection needs a place that the lease does not have.</summary>
    private bool AddUse(object use)
    {
        if (!_hasEnded)
        {
            (_uses ??= new(ReferenceEqualityComparer.Instance)).Add(use);
        }

        return !_hasEnded && !_hasPlace;
    }

    /// <summary>Returns null if the connection may be opened now. A method keeps half of its remaining time.</summary>
    private (Task Wait, TimeSpan MaxWait)? BeginWait(object use)
    {
        lock (_lock)
        {
            if (!AddUse(use))
            {
                return null;
            }

            if (_wait is null)
            {
                _hasPlace = budget.TryAcquire(service, OnGranted, hasStarted: true);
                if (_hasPlace)
                {
                    return null;
                }

                _wait = new(TaskCreationOptions.RunContinuationsAsynchronously);
                OnWaiting?.Invoke(true);
            }

            return _methodEndsAt - budget.Clock.Monotonic() is { } timeLeft
                ? (_wait.Task, timeLeft > TimeSpan.Zero ? timeLeft / 2 : TimeSpan.Zero)
                : (_wait.Task, Timeout.InfiniteTimeSpan);
        }
    }

    private void OnGranted()
    {
        lock (_lock)
        {
            if (_wait is not null)
            {
                _hasPlace = true;
                EndWait();
                return;
            }
        }

        budget.Release(service); // the wait ended while the grant was on its way
    }

    private void LeaveQueue()
    {
        if (_wait is not null)
        {
            budget.Withdraw(service, OnGranted);
            EndWait();
        }
    }

    private void EndWait()
    {
        var wait = _wait!;
        _wait = null;
        OnWaiting?.Invoke(false);
        wait.TrySetResult();
    }

    private void StartIdleTimer()
    {
        if (_hasPlace && !_hasEnded && !_keepsPlace)
        {
            _idleTimer ??= budget.Clock.CreateTimer(
                static lease => ((ConnectionLease)lease!).ReleaseIfUnused(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            _idleTimer.Change(IdleTime, Timeout.InfiniteTimeSpan);
        }
    }

    private void ReleaseIfUnused()
    {
        lock (_lock)
        {
            if (!_hasPlace || _uses is { Count: > 0 })
            {
                return;
            }

            _hasPlace = false;
        }

        budget.Release(service); // outside the lock, because the budget calls the next lease
    }
}
