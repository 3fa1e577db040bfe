using System.Collections.Concurrent;
using Mesh.Contracts;
using Mesh.Primitives;

namespace Mesh.Services;

/// <summary>
/// This node's requests whose handlers continue asynchronously, and cancellations that arrived before their request was found.
/// Thread-safe.
/// </summary>
/// <remarks>Requests whose handlers complete synchronously are never added: they cost nothing, and can't be cancelled.</remarks>
/// <param name="clock">The clock of the deadlines.</param>
/// <param name="memory">How long a cancellation without a request is kept: as long as a request may wait.</param>
internal sealed class RunningRequests(TimeProvider clock, TimeSpan memory)
{
    /// <summary>How long after its deadline a handler may take to react to its cancellation.</summary>
    public static readonly TimeSpan CancellationGrace = TimeSpan.FromMilliseconds(250);

    private const int MaxEarly = 65_536; // a few MB; beyond it, requests run that no caller waits for

    private readonly ConcurrentDictionary<(IReplySink Sink, ulong Id), RunningRequest> _running = new();
    private readonly ConcurrentDictionary<(IReplySink Sink, ulong Id), TimeSpan> _early = new(); // with the time until which they are kept
    private int _earlyCount;
    private volatile bool _stopped;

    /// <summary>Number of running requests.</summary>
    public int Count => _running.Count;

    /// <summary>Number of cancellations that have not found their request yet.</summary>
    public int EarlyCancellations => Volatile.Read(ref _earlyCount);

    /// <summary>Adds a request whose handler continues asynchronously.</summary>
    public RunningRequest Add(
        in IncomingRequest request, CancellationTokenSource cancellation, IRequestOwner? owner = null)
    {
        var running = new RunningRequest(request, cancellation, owner)
        {
            MethodTime = request.Metadata is { IsBackground: true } ? request.WaitedForUntil - clock.Monotonic() : null,
        };
        _running[(request.Sink, request.Id)] = running;
        Interlocked.MemoryBarrier(); // either Cancel finds the request, or the cancellation is found here
        if (_stopped || TakeEarlyCancellation(request.Sink, request.Id))
        {
            running.Cancel();
        }

        return running;
    }

    /// <summary>Removes a request whose handler has ended; false if it was abandoned before.</summary>
    public bool TryEnd(RunningRequest running)
    {
        _running.TryRemove(new((running.Request.Sink, running.Request.Id), running));
        return running.TryEnd();
    }

    /// <summary>
    /// Cancels a request that no caller waits for: its handler's token is cancelled, or it doesn't start at all.
    /// </summary>
    public void Cancel(IReplySink sink, ulong id)
    {
        if (TryCancel(sink, id) || EarlyCancellations >= MaxEarly)
        {
            return;
        }

        // It waits in a queue, is just starting, or has ended: the code that starts it checks this table.
        if (_early.TryAdd((sink, id), clock.Monotonic() + memory))
        {
            Interlocked.Increment(ref _earlyCount);
        }

        if (_running.ContainsKey((sink, id)) && TakeEarlyCancellation(sink, id))
        {
            TryCancel(sink, id);
        }
    }

    /// <summary>Whether the request was cancelled before it started; true only once.</summary>
    public bool TakeEarlyCancellation(IReplySink sink, ulong id) =>
        EarlyCancellations != 0 && TryForget((sink, id));

    /// <summary>
    /// Cancels requests past their deadline, and abandons handlers that ignore that. Called every few milliseconds.
    /// </summary>
    public void Sweep(TimeSpan now)
    {
        foreach (var (_, running) in _running)
        {
            if (running.Deadline <= now)
            {
                running.Cancel();
            }

            if (running.Deadline + CancellationGrace <= now && running.IsCancelled)
            {
                running.TryAbandon();
            }

            if (running.Deadline + HungMethods.AlarmAfter <= now)
            {
                running.OnLongOverdue();
            }
        }

        if (EarlyCancellations != 0)
        {
            foreach (var (key, _) in _early.Where(entry => entry.Value <= now))
            {
                TryForget(key);
            }
        }
    }

    /// <summary>Cancels all running requests of a service.</summary>
    public void CancelAll(string service)
    {
        foreach (var (_, running) in _running.Where(entry => entry.Value.Request.Service == service))
        {
            running.Cancel();
        }
    }

    /// <summary>Cancels all running requests, and every later one when it starts, because the node stops.</summary>
    public void Stop()
    {
        _stopped = true;
        Interlocked.MemoryBarrier();
        foreach (var (_, running) in _running)
        {
            running.Cancel();
        }
    }

    private bool TryCancel(IReplySink sink, ulong id)
    {
        if (!_running.TryGetValue((sink, id), out var running))
        {
            return false;
        }

        running.Cancel();
        return true;
    }

    private bool TryForget((IReplySink Sink, ulong Id) key)
    {
        if (!_early.TryRemove(key, out _))
        {
            return false;
        }

        Interlocked.Decrement(ref _earlyCount);
        return true;
    }
}
