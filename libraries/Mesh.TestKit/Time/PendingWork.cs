using Mesh.Primitives;

namespace Mesh.TestKit.Time;

/// <summary>Counts the work of a cluster that is queued or running. Thread-safe.</summary>
/// <remarks>Work is counted before the work that causes it stops being counted. If nothing is counted, no thread has anything to do.</remarks>
internal sealed class PendingWork : WorkTracker
{
    /// <summary>
    /// How long a reported item can be missing from an empty pool. <c>Task.Wait</c> takes a task from the queue without an event.
    /// </summary>
    private static readonly TimeSpan MaxMissingTime = TimeSpan.FromMilliseconds(500);

    private readonly Lock _gate = new();
    private readonly HashSet<Ticket> _queued = [];
    private readonly List<PoolItem> _running = [];
    private long _version;

    /// <summary>Whether continuations are counted too, and not only the items that Mesh queues.</summary>
    public bool IsExact { get; } = PoolEvents.TryStart();

    public RunningMethods Methods { get; } = new();

    /// <summary>Changes whenever work is queued or begins.</summary>
    public long Version => Volatile.Read(ref _version);

    public override void Queue(IThreadPoolWorkItem item) => Queue(item, isRequired: false);

    /// <inheritdoc cref="Queue(IThreadPoolWorkItem)"/>
    /// <param name="item">The item.</param>
    /// <param name="isRequired">See <see cref="PoolItem.IsRequired"/>.</param>
    public void Queue(IThreadPoolWorkItem item, bool isRequired) =>
        ThreadPool.UnsafeQueueUserWorkItem(new Counted(this, AddTicket(eventId: null), item, isRequired), preferLocal: false);

    public override IDisposable BeginWork() => AddTicket(eventId: null);

    public override IDisposable BeginMethod(string description, bool isBackground = false) => Methods.Begin(description, isBackground);

    public override IDisposable? BeginRequest() => RunningMethods.Current?.BeginWait();

    /// <summary>Counts an item until it begins.</summary>
    /// <param name="eventId">The item's ID in <see cref="PoolEvents"/>; null if Mesh queues the item itself.</param>
    public Ticket AddTicket(long? eventId)
    {
        var ticket = new Ticket(this, eventId);
        lock (_gate)
        {
            _version++;
            _queued.Add(ticket);
        }

        return ticket;
    }

    /// <summary>Returns the work that is counted at one moment.</summary>
    /// <param name="waited">How long the caller has waited since its last call.</param>
    public WorkCount Read(TimeSpan waited)
    {
        lock (_gate)
        {
            if (_queued.Count > 0 && ThreadPool.PendingWorkItemCount == 0)
            {
                foreach (var ticket in _queued.ToArray())
                {
                    ticket.NoteMissing(waited);
                }
            }

            _running.RemoveAll(item => item.HasEnded);
            var count = new WorkCount(HasRequired: _queued.Any(ticket => ticket.IsOwn), HasRunnable: _queued.Count > 0, Blocked: []);
            foreach (var item in _running.Where(item => !item.IsExempt))
            {
                count = item.IsBlocked
                    ? count with { Blocked = [.. count.Blocked, item] }
                    : count with { HasRunnable = true, HasRequired = count.HasRequired || item.IsRequired };
            }

            return count;
        }
    }

    protected override void OnThreadEntered()
    {
        if (IsExact && Thread.CurrentThread.IsThreadPoolThread)
        {
            Count(PoolItem.GetOrBegin(), ticket: null);
        }
    }

    private void Count(PoolItem item, Ticket? ticket)
    {
        lock (_gate)
        {
            ticket?.Dispose();
            if (!_running.Contains(item))
            {
                _version++;
                _running.RemoveAll(static other => other.HasEnded);
                _running.Add(item);
            }
        }
    }

    /// <summary>Stands for work that no thread of the pool has begun.</summary>
    internal sealed class Ticket(PendingWork work, long? eventId) : IDisposable
    {
        private TimeSpan _missingTime;

        public bool IsOwn => eventId is null;

        public void BeginOnThisThread() => work.Count(PoolItem.GetOrBegin(), this);

        public void NoteMissing(TimeSpan time)
        {
            _missingTime += time;
            if (eventId is { } id && _missingTime > MaxMissingTime)
            {
                PoolEvents.Forget(id);
            }
        }

        public void Dispose()
        {
            lock (work._gate)
            {
                work._queued.Remove(this);
            }
        }
    }

    private sealed class Counted(PendingWork work, Ticket ticket, IThreadPoolWorkItem item, bool isRequired) : IThreadPoolWorkItem
    {
        public void Execute()
        {
            var running = PoolItem.GetOrBegin();
            running.IsRequired = isRequired;
            ticket.BeginOnThisThread();
            ExecutionContext.Restore(work.EmptyContext);
            item.Execute();
            if (!work.IsExact)
            {
                running.End();
            }
        }
    }
}

/// <summary>The work of a cluster at one moment.</summary>
/// <param name="HasRequired">Whether an item of Mesh is queued, or a key, an actor or a connection is running.</param>
/// <param name="HasRunnable">Whether any item is queued or running, including continuations and the application's own tasks.</param>
/// <param name="Blocked">The items whose threads are blocked. The other members do not include them.</param>
internal readonly record struct WorkCount(bool HasRequired, bool HasRunnable, PoolItem[] Blocked);
