using Akka.Actor;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Services;

/// <summary>Applies the <see cref="EvictionRule"/> to all services of a node together, because they share one heap. Thread-safe.</summary>
internal sealed class MemoryWatch(IEnumerable<KeyedHost> hosts, KeyMemory memory, ThrottledLog log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>Keeps the scans of many keys to a few percent of one processor.</summary>
    private static readonly TimeSpan PausePerKey = TimeSpan.FromMicroseconds(10);

    private readonly KeyedHost[] _hosts = [.. hosts.Where(host => host.Definition is { IsDurable: true, KeyLimit: null })];
    private long _nextCheck = long.MinValue; // the maximum during a check

    /// <summary>Called every few milliseconds. The keys are scanned on the thread pool, so that no deadline is delayed.</summary>
    public void Sweep(TimeSpan now)
    {
        var due = Volatile.Read(ref _nextCheck);
        if (_hosts.Length == 0 || now.Ticks < due || Interlocked.CompareExchange(ref _nextCheck, (now + Interval).Ticks, due) != due)
        {
            return;
        }

        var heapBytes = memory.GetHeapBytes();
        if (EvictionRule.Applies(heapBytes, memory.AvailableBytes))
        {
            Volatile.Write(ref _nextCheck, long.MaxValue);
            WorkPool.Queue(static work => work.watch.Check(work.now, work.heapBytes), (watch: this, now, heapBytes), preferLocal: false);
        }
    }

    private void Check(TimeSpan now, long heapBytes)
    {
        var scanned = 0;
        try
        {
            var idleKeys = new List<IdleKey>();
            foreach (var (_, activation) in _hosts.SelectMany(host => host.Activations))
            {
                scanned++;
                if (activation is { IsIdle: true, Handler: { IsEmpty: true, HasWaitingWork: false } handler })
                {
                    idleKeys.Add(new(activation.LastUsed, handler.StoredBytes));
                }
            }

            if (EvictionRule.FindCutoff(idleKeys, now, heapBytes, memory.AvailableBytes) is { } cutoff)
            {
                Array.ForEach(_hosts, host => host.Owner?.Tell(new KeyedServiceActor.Evict(cutoff), ActorRefs.NoSender));
                log.Of("memory").IdleKeysUnloaded(heapBytes >> 20, memory.AvailableBytes >> 20);
            }
        }
        catch (Exception)
        {
            // A logger can wrap the lack of memory, and an exception on the thread pool would end the process. The next check tries again.
        }

        Volatile.Write(ref _nextCheck, (now + Interval + (PausePerKey * scanned)).Ticks);
    }
}
