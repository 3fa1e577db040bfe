using System.Collections.Concurrent;
using System.Diagnostics;

namespace Mesh.Faults.Overload;

/// <summary>Calls one service with default options, and records each attempt.</summary>
internal sealed class OverloadCaller(IMesh mesh, WaitingService service, Stopwatch clock)
{
    /// <summary>A later call is skipped. Catching up without a bound would starve the caller's replica on a busy machine.</summary>
    private const double MaxLateSeconds = 0.25;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private static int _lastNumber;

    private readonly IWaitingWork _work = mesh.Get(new MeshRef<IWaitingWork>(service.Name, "busy"));
    private readonly ConcurrentQueue<CallAttempt> _attempts = new();
    private int _planned;
    private int _sent;

    internal IReadOnlyCollection<CallAttempt> Attempts => _attempts;

    /// <summary>The share of the planned calls that were sent in time.</summary>
    internal double OfferedShare => (double)_sent / _planned;

    private double Now => clock.Elapsed.TotalSeconds;

    /// <summary>Overloads the service, and then offers half of its capacity. Returns the time at which the overload began.</summary>
    internal async Task<double> OverloadAsync(OverloadCase overload)
    {
        var began = Now;
        var overloadEnd = began + overload.LeadInSeconds + overload.MeasuredSeconds;
        var end = overloadEnd + overload.RecoverySeconds;
        var calls = new List<Task>();
        await OfferAsync(service.Capacity * overload.LoadPercent / 100, began, overloadEnd);
        await OfferAsync(service.Capacity / 2, overloadEnd, end);
        await Task.WhenAll(calls);
        return began;

        async Task OfferAsync(double perSecond, double from, double until)
        {
            for (var due = from; due < until; await Task.Delay(Tick))
            {
                for (var now = Math.Min(Now, until); due < now; due += 1 / perSecond)
                {
                    _planned++;
                    if (Now - due <= Math.Max(MaxLateSeconds, 1 / perSecond))
                    {
                        _sent++;
                        calls.Add(CallAsync(overload.Attempts, end));
                    }
                }
            }
        }
    }

    /// <summary>Keeps a second of work queued until a task has ended, so that the rate does not depend on round trips.</summary>
    internal Task KeepBusyAsync(Task until) => Task.WhenAll(Enumerable.Range(0, Math.Max(2, (int)service.Capacity)).Select(async _ =>
    {
        while (!until.IsCompleted)
        {
            await CallAsync(attempts: 2, retryUntil: double.MaxValue);
        }
    }));

    /// <summary>Makes a call, and repeats it after any failure.</summary>
    internal async Task CallAsync(int attempts, double retryUntil)
    {
        while (!await TryAsync() && --attempts > 0 && Now < retryUntil)
        {
            await Task.Delay(RetryDelay);
        }
    }

    private async Task<bool> TryAsync()
    {
        var number = Interlocked.Increment(ref _lastNumber);
        var sentAt = Now;
        var call = _work.Run(number, service.Milliseconds).AsTask();

        // Throwing each rejection again would take processor time from the replicas.
        await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (call.Exception?.InnerException is MeshException failure)
        {
            _attempts.Enqueue(new(number, sentAt, Now, failure.Outcome, failure.Reason));
            return false;
        }

        await call;
        _attempts.Enqueue(new(number, sentAt, Now, Outcome.Replied, default));
        return true;
    }
}
