using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace Mesh.Benchmarks.Events;

/// <summary>Counts the events that have come to a process. Thread-safe.</summary>
internal sealed class EventTally
{
    private readonly ConcurrentQueue<StrongBox<long>> _counters = [];
    private int _cutOff;

    /// <summary>Returns a function that counts some events. Each listener has its own, so that they don't contend for one number.</summary>
    internal Action<int> NewCounter()
    {
        var counter = new StrongBox<long>();
        _counters.Enqueue(counter);
        return events => Interlocked.Add(ref counter.Value, events);
    }

    /// <summary>Counts a listener that got an error instead of events.</summary>
    internal void OnCutOff() => Interlocked.Increment(ref _cutOff);

    internal EventCount Read() => new(_counters.Sum(counter => Volatile.Read(ref counter.Value)), Volatile.Read(ref _cutOff));
}
