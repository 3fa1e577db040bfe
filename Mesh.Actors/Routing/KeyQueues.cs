using Mesh.Configuration;
using Mesh.Primitives;
using Mesh.Services;

namespace Mesh.Routing;

/// <summary>
/// Keeps the calls to each key of one service in order: a key's next call begins when its previous call has ended. With one call in
/// flight, neither a retry nor a failover can change that order. Thread-safe.
/// </summary>
/// <param name="service">The service's name and limits.</param>
/// <param name="clock">Measures for how long no call has ended.</param>
/// <param name="tracker">The tracker of a test cluster; null for any other node.</param>
internal sealed class KeyQueues(ServiceDefinition service, TimeProvider clock, WorkTracker? tracker)
{
    /// <summary>Enough to fill the commits of a store, and well below the default limits of an owner and of its store.</summary>
    public const int MaxRunning = 1_000;

    /// <summary>A call that has begun needs far more memory than a call that waits.</summary>
    private const int MaxSetAside = 10_000;

    /// <summary>A store that has paused looks like hanging methods. With these calls, an owner and its store still stay below their default limits.</summary>
    private const int MaxSetAsideInStall = 3_000;

    /// <summary>Local calls can end without an await. After this many, a worker lets other work use its thread.</summary>
    private const int CallsPerThread = 64;

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    /// <summary>If no call ends for this time, the running calls give up their places. A slow store keeps ending calls, so it gets no more of them.</summary>
    private static readonly TimeSpan StallTime = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly KeyBacklog<IOrderedCall> _backlog = new(MaxRunning);
    private readonly string _requestRefusal =
        "too many ordered calls to this key or this service already wait on this node. Send more slowly, or raise "
        + $"mesh.services.{service.Name}.mailbox-limit and mesh.services.{service.Name}.queue-limit.";

    private RequestResult? _closedWith;
    private volatile bool _isPaused;
    private bool _isWatched; // for a stall
    private bool _hasCallEnded; // since the last check for a stall

    public string Service => service.Name;

    /// <summary>The number of calls that wait or run.</summary>
    public int Count => _backlog.Count;

    public int Running => _backlog.Running;

    public bool IsPaused => _isPaused;

    /// <summary>Returns the limit for a request with <see cref="MeshRequest.KeepOrder"/>, which other processes can send.</summary>
    public BacklogLimit GetRequestLimit(int payloadBytes) =>
        new(Free: 0, service.MailboxLimit, Math.Max(1, service.GetQueueLimit(payloadBytes)), _requestRefusal);

    /// <summary>Queues a call, or rejects it if the limit is reached or the queues are closed. The call never runs on the current thread.</summary>
    /// <returns>Whether the call is queued.</returns>
    public bool Add(string key, IOrderedCall call, BacklogLimit limit)
    {
        RequestResult? rejection;
        (string, IOrderedCall)? started;
        lock (_gate)
        {
            rejection = _closedWith;
            if (rejection is null && !_backlog.TryAdd(key, call, limit))
            {
                rejection = new() { Outcome = Outcome.Rejected, Reason = Reason.Overloaded, Detail = limit.Refusal, RetryAfter = RetryAfter };
            }

            started = StartNext();
        }

        StartWorker(started);
        if (rejection is not null)
        {
            call.Reject(rejection.Value);
        }

        return rejection is null;
    }

    /// <summary>Gives the place of a key's running call to another key. Returns false if too many calls have done so.</summary>
    public bool TrySetAside(string key)
    {
        bool isSetAside;
        lock (_gate)
        {
            isSetAside = _backlog.TrySetAside(key, MaxSetAside);
        }

        FillPlaces();
        return isSetAside;
    }

    /// <inheritdoc cref="KeyBacklog{T}.Hold"/>
    public void Hold(HashSet<string>? keys)
    {
        lock (_gate)
        {
            _backlog.Hold(keys);
        }

        FillPlaces();
    }

    /// <summary>Returns some of the keys whose calls wait because of <see cref="Hold"/>.</summary>
    public List<string> ListHeldKeys(int limit)
    {
        lock (_gate)
        {
            return [.. _backlog.HeldKeys.Take(limit)];
        }
    }

    /// <summary>Completes when the calls that are queued now have ended. Later calls do not delay it.</summary>
    public Task WaitForQueuedCallsAsync()
    {
        var marks = new List<Task>();
        lock (_gate)
        {
            foreach (var key in _backlog.Keys)
            {
                var mark = new Mark();
                _backlog.TryAdd(key, mark, BacklogLimit.None);
                marks.Add(mark.Task);
            }
        }

        return Task.WhenAll(marks);
    }

    /// <summary>Starts no further call, but still accepts calls.</summary>
    public void Pause()
    {
        lock (_gate)
        {
            _isPaused = true;
        }
    }

    /// <summary>Rejects all later calls, and returns the calls that have not begun.</summary>
    /// <remarks>A later call must not run, because it would take effect although an earlier call of its sender has not.</remarks>
    public List<IOrderedCall> Close(in RequestResult rejection)
    {
        lock (_gate)
        {
            _closedWith = rejection;
        }

        return TakeWaiting();
    }

    /// <summary>Returns the calls that have not begun, in the order of each key. The caller must answer them.</summary>
    public List<IOrderedCall> TakeWaiting()
    {
        List<IOrderedCall> waiting;
        lock (_gate)
        {
            waiting = _backlog.TakeWaiting();
        }

        waiting.RemoveAll(call => call is Mark mark && mark.TrySetResult());
        return waiting;
    }

    private void StartWorker((string, IOrderedCall)? started)
    {
        if (started is { } first)
        {
            using var tracked = tracker?.Enter();
            WorkPool.Queue(new Worker(this, first), preferLocal: false);
        }
    }

    private void FillPlaces()
    {
        (string, IOrderedCall)? started;
        do
        {
            lock (_gate)
            {
                started = StartNext();
            }

            StartWorker(started);
        }
        while (started is not null);
    }

    /// <summary>Call it under the lock.</summary>
    private (string Key, IOrderedCall Call)? StartNext()
    {
        if (_isPaused)
        {
            return null;
        }

        var started = _backlog.StartNext();
        if (!_isWatched && _backlog.LacksPlace)
        {
            (_isWatched, _hasCallEnded) = (true, false);
            _ = CheckForStallAsync();
        }

        return started;
    }

    private async Task CheckForStallAsync()
    {
        await Task.Delay(StallTime, clock).ConfigureAwait(false);
        lock (_gate)
        {
            _isWatched = false;
            if (!_hasCallEnded)
            {
                _backlog.SetAsideAll(MaxSetAsideInStall);
            }
        }

        FillPlaces();
    }

    private (string Key, IOrderedCall Call)? EndAndStartNext(string key)
    {
        lock (_gate)
        {
            _backlog.End(key);
            _hasCallEnded = true;
            return StartNext();
        }
    }

    /// <summary>Runs one call after another, for as long as a call of any key may start.</summary>
    private sealed class Worker(KeyQueues owner, (string Key, IOrderedCall Call) current) : IThreadPoolWorkItem
    {
        public void Execute() => _ = RunAsync();

        private async Task RunAsync()
        {
            for (var left = CallsPerThread; left > 0; left--)
            {
                await current.Call.RunAsync().ConfigureAwait(false);
                if (owner.EndAndStartNext(current.Key) is not { } next)
                {
                    return;
                }

                current = next;
            }

            WorkPool.Queue(this, preferLocal: false);
        }
    }

    /// <summary>Completes when the calls before it in a key's queue have ended.</summary>
    private sealed class Mark() : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), IOrderedCall
    {
        public ValueTask RunAsync()
        {
            SetResult();
            return default;
        }

        public void Reject(in RequestResult rejection) => SetResult();
    }
}
