using System.Diagnostics.Tracing;
using Mesh.Primitives;

namespace Mesh.TestKit.Time;

/// <summary>Follows the items that .NET queues for the code of a test cluster, through the thread pool's events. Thread-safe.</summary>
/// <remarks>
/// Mesh cannot count these items itself: .NET queues a continuation whenever a task completes just before it is awaited, or has several
/// waiters. The events are raised on the thread that queues or takes the item, and identify the item by its hash code.
/// </remarks>
internal sealed class PoolEvents : EventListener
{
    private const int EnqueueEvent = 30, DequeueEvent = 31;
    private const EventKeywords ThreadPoolKeyword = (EventKeywords)0x2;

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(30);
    private static readonly Dictionary<long, List<PendingWork.Ticket>> Queued = []; // also the lock
    private static readonly Lazy<PoolEvents> Listener = new(() => new());

    private readonly bool _works;
    private volatile bool _isEnabled;
    private volatile bool _hasSeenEvent;

    private PoolEvents()
    {
        // .NET creates the source of the events when the pool is first used. A console program may not have used the pool yet.
        ThreadPool.UnsafeQueueUserWorkItem(static _ => { }, null);
        _works = _isEnabled && Probe();
    }

    /// <summary>Starts to listen, once for the process. Returns false if the runtime does not report the pool's items.</summary>
    public static bool TryStart() => Listener.Value._works;

    /// <summary>Removes an item that has left its queue without an event.</summary>
    public static void Forget(long id) => Take(id)?.Dispose();

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == "System.Diagnostics.Eventing.FrameworkEventSource")
        {
            EnableEvents(eventSource, EventLevel.Verbose, ThreadPoolKeyword);
            _isEnabled = true;
        }
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        if (eventData is not { EventId: EnqueueEvent or DequeueEvent, Payload: [long id] })
        {
            return;
        }

        if (!_works)
        {
            _hasSeenEvent = true;
        }
        else if (eventData.EventId == DequeueEvent)
        {
            Take(id)?.BeginOnThisThread();
        }
        else if (WorkTracker.Current is PendingWork work)
        {
            var ticket = work.AddTicket(id);
            lock (Queued)
            {
                (Queued.GetValueOrDefault(id) ?? (Queued[id] = [])).Add(ticket);
            }
        }
    }

    private static PendingWork.Ticket? Take(long id)
    {
        lock (Queued)
        {
            if (!Queued.Remove(id, out var tickets))
            {
                return null;
            }

            if (tickets.Count > 1)
            {
                Queued[id] = tickets[1..];
            }

            return tickets[0];
        }
    }

    /// <summary>Queues items until the pool, which notices a listener with a delay, has reported one, and one has visibly ended.</summary>
    private bool Probe()
    {
        PoolItem? probe = null;
        return SpinWait.SpinUntil(
            () =>
            {
                ThreadPool.UnsafeQueueUserWorkItem(_ => Interlocked.CompareExchange(ref probe, PoolItem.GetOrBegin(), null), null);
                return _hasSeenEvent && Volatile.Read(ref probe) is { HasEnded: true };
            },
            ProbeTimeout);
    }
}
