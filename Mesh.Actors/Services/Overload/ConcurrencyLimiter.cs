using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Primitives;

namespace Mesh.Services;

/// <summary>Limits how many requests of a handler run at once, and queues the rest. Thread-safe.</summary>
/// <remarks>Places are taken and released without the lock. It only guards the queue, which is empty for most services.</remarks>
/// <param name="definition">The number of places, and how many requests may wait.</param>
/// <param name="clock">Says how much time a request has left.</param>
/// <param name="waitLimit">Null if requests wait until their deadlines.</param>
internal sealed class ConcurrencyLimiter(ServiceDefinition definition, TimeProvider clock, QueueWaitLimit? waitLimit)
{
    private readonly Lock _gate = new();
    private readonly Queue<QueuedRequest> _waiting = new();
    private readonly OverloadRule _overload = new();
    private int _running; // at most the concurrency
    private int _waitingCount; // length of _waiting, for readers without the lock
    private volatile TaskCompletionSource? _drained; // not null once draining

    /// <summary>Requests that run.</summary>
    public int Running => Volatile.Read(ref _running);

    /// <summary>Requests in the queue.</summary>
    public int Waiting => Volatile.Read(ref _waitingCount);

    /// <summary>Gives the request a place, or queues it.</summary>
    /// <param name="request">The request.</param>
    /// <param name="abandoned">While no more handlers may be abandoned, requests aren't queued.</param>
    public AdmissionResult Admit(in IncomingRequest request, AbandonedHandlers abandoned)
    {
        if (_drained is null && Waiting == 0 && TryTake())
        {
            if (_drained is null)
            {
                return AdmissionResult.Now;
            }

            Release();
        }

        return _drained is null ? Enqueue(request, abandoned) : AdmissionResult.Elsewhere;
    }

    /// <summary>Passes a place on to the first request in the queue; releases it if the queue is empty.</summary>
    public bool TryPassOn(out QueuedRequest next)
    {
        do
        {
            if (TryDequeue(static (_, _) => true, state: 0, out next))
            {
                return true;
            }

            Release();
        }
        while (Waiting != 0 && TryTake()); // one was queued before the place was free

        return false;
    }

    /// <summary>Takes the first request from the queue, if it meets a condition.</summary>
    public bool TryDequeue<TState>(Func<QueuedRequest, TState, bool> condition, TState state, out QueuedRequest first)
    {
        first = default;
        if (Waiting == 0)
        {
            return false;
        }

        lock (_gate)
        {
            if (!_waiting.TryPeek(out first) || !condition(first, state))
            {
                return false;
            }

            _waiting.Dequeue();
            Interlocked.Decrement(ref _waitingCount);
            return true;
        }
    }

    /// <summary>Called when a request has run.</summary>
    public void OnRunEnded(bool isAnswered)
    {
        if (Waiting == 0)
        {
            return;
        }

        lock (_gate)
        {
            if (_waiting.TryPeek(out var first) && first.Wait is { } oldest)
            {
                _overload.OnEnded(waitLimit!.Now, oldest, isAnswered);
            }
        }
    }

    /// <inheritdoc cref="OverloadRule.Rejects"/>
    public bool Rejects(in QueueWait wait)
    {
        lock (_gate)
        {
            return _overload.Rejects(waitLimit!.Now, wait);
        }
    }

    /// <summary>Refuses all further requests.</summary>
    /// <param name="waiting">The requests that were in the queue.</param>
    /// <returns>Completes when no request runs.</returns>
    public Task Drain(out IncomingRequest[] waiting)
    {
        lock (_gate)
        {
            _drained ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            waiting = [.. _waiting.Select(queued => queued.Request)];
            _waiting.Clear();
            Volatile.Write(ref _waitingCount, 0);
        }

        Interlocked.MemoryBarrier(); // either the thread that takes a place sees the drain, or this one sees the place taken
        if (Running == 0)
        {
            _drained.TrySetResult();
        }

        return _drained.Task;
    }

    private AdmissionResult Enqueue(in IncomingRequest request, AbandonedHandlers abandoned)
    {
        lock (_gate)
        {
            if (_drained is not null)
            {
                return AdmissionResult.Elsewhere;
            }

            if (_waiting.Count == 0 && TryTake())
            {
                return AdmissionResult.Now;
            }

            _overload.OnArrived();
            if (_waiting.Count >= definition.GetQueueLimit(request.Payload.Length) || abandoned.IsFull)
            {
                return AdmissionResult.Never;
            }

            if (_waiting.Count == 0)
            {
                _overload.Restart();
            }

            _waiting.Enqueue(new(request, waitLimit?.BeginWait(request.WaitedForUntil - clock.Monotonic())));
            Interlocked.Increment(ref _waitingCount);
        }

        // A thread that released a place at this moment may have missed the queued request.
        return TryTake() ? AdmissionResult.AsNext : AdmissionResult.Later;
    }

    private bool TryTake()
    {
        for (var running = Running; running < definition.Concurrency;)
        {
            var before = Interlocked.CompareExchange(ref _running, running + 1, running);
            if (before == running)
            {
                return true;
            }

            running = before;
        }

        return false;
    }

    private void Release()
    {
        if (Interlocked.Decrement(ref _running) == 0)
        {
            _drained?.TrySetResult();
        }
    }
}
