using Mesh.Storage;

namespace Mesh.Workflows;

/// <summary>
/// The front of the queue of instances that wait for a worker of this node, and the position of the rest in the store. It does no I/O,
/// and is not thread-safe.
/// </summary>
/// <remarks>An entry is only a hint. The instance's own turn decides whether a step begins.</remarks>
internal sealed class WorkerQueue
{
    public const int MaxCount = 2 * WaitIndex.PageSize;

    /// <summary>The steps of a crash have their own lists, so that they hold nothing up. A later search finds those that do not fit.</summary>
    private const int MaxSuspects = 10_000;

    private static readonly Comparer<Waiter> Order =
        Comparer<Waiter>.Create(static (x, y) => (x.Since, x.Number).CompareTo((y.Since, y.Number)));

    private readonly Dictionary<string, Waiter> _byKey = [];
    private readonly SortedSet<Waiter> _ordinary = new(Order);
    private readonly SortedSet<Waiter> _suspects = new(Order);
    private readonly SortedSet<Waiter> _lost = new(Order);
    private QueryPosition? _unread; // after this position, the store may have waiters that this object lacks
    private long _lastNumber;

    public int Count => _byKey.Count;

    /// <summary>Whether the queue continues in the store, so that a new waiter stays out of memory.</summary>
    public bool IsLong { get; private set; }

    public bool IsReading { get; private set; }

    public IEnumerable<Waiter> Ordinary => _ordinary;

    /// <summary>The waiters whose steps were running in one crash.</summary>
    public IEnumerable<Waiter> Lost => _lost;

    public Waiter? FirstSuspect => _suspects.Min;

    /// <summary>Applies a turn of an instance on this node.</summary>
    /// <param name="key">The key.</param>
    /// <param name="before">The instance before the turn.</param>
    /// <param name="after">The instance after the turn.</param>
    /// <param name="isOffered">Whether the instance has just been taken from the front.</param>
    public void Update(string key, Instance before, Instance after, bool isOffered)
    {
        var earlier = Remove(key);
        if (CreateWaiter(key, after) is not { } waiter)
        {
            return;
        }

        var keepsPlace = WaitPlace.FindQueuedAt(before) == waiter.Since && (earlier is not null || isOffered);
        if (keepsPlace || waiter.Lapses > 0 || (!IsLong && _ordinary.Count < MaxCount))
        {
            Add(waiter with { Number = keepsPlace ? earlier?.Number ?? waiter.Number : waiter.Number, IsPrepared = true });
        }
        else
        {
            IsLong = true;
            Rewind(WaitIndex.GetPosition(WaitPlace.Create(WaitPlace.Worker, waiter.Since)));
        }
    }

    public Waiter? Remove(string key)
    {
        if (_byKey.Remove(key, out var waiter))
        {
            GetList(waiter).Remove(waiter);
        }

        return waiter;
    }

    public void Clear()
    {
        _byKey.Clear();
        _ordinary.Clear();
        _suspects.Clear();
        _lost.Clear();
        (_unread, IsLong) = (null, false);
    }

    /// <summary>Makes the next read begin no later than at a position.</summary>
    public void Rewind(QueryPosition position) =>
        _unread = _unread is { } unread && QueryPosition.Order.Compare(unread, position) < 0 ? unread : position;

    /// <summary>Returns the position after which a page must be read; null if no page is needed.</summary>
    public QueryPosition? BeginRead()
    {
        if (IsReading || _ordinary.Count > MaxCount - WaitIndex.PageSize || _unread is not { } position)
        {
            return null;
        }

        IsReading = true;
        _unread = null;
        return position;
    }

    /// <summary>Adds this node's waiters of a page.</summary>
    public void EndRead(WaitPage page)
    {
        foreach (var (key, instance) in page.Waiters)
        {
            if (!_byKey.ContainsKey(key) && CreateWaiter(key, instance) is { } waiter)
            {
                Add(waiter);
            }
        }

        if (page.Next is { } next)
        {
            Rewind(next);
        }

        IsReading = false;
        IsLong = _unread is not null && (IsLong || page.Waiters.Count > 0);
    }

    private Waiter? CreateWaiter(string key, Instance instance) => WaitPlace.FindQueuedAt(instance) is { } since
        ? new(key, since, ++_lastNumber, instance.Open.Where(static open => open.QueuedAt is not null).Min(static open => open.Lapses))
        : null;

    private SortedSet<Waiter> GetList(Waiter waiter) => waiter switch
    {
        { IsSuspect: true } => _suspects,
        { Lapses: > 0 } => _lost,
        _ => _ordinary,
    };

    private void Add(Waiter waiter)
    {
        if (waiter.Lapses == 0 || GetList(waiter).Count < MaxSuspects)
        {
            _byKey.Add(waiter.Key, waiter);
            GetList(waiter).Add(waiter);
        }
    }

    /// <summary>An instance that waits for a worker.</summary>
    /// <param name="Key">The key.</param>
    /// <param name="Since">When its oldest step was queued.</param>
    /// <param name="Number">Orders the waiters of one millisecond.</param>
    /// <param name="Lapses">The lowest <see cref="OpenOperation.Lapses"/> of its queued steps.</param>
    internal sealed record Waiter(string Key, DateTimeOffset Since, long Number, int Lapses)
    {
        /// <summary>Whether the instance has been loaded, so that its step can begin with a single commit.</summary>
        public bool IsPrepared { get; set; }

        public bool IsSuspect => SuspectSteps.IsSuspect(Lapses);
    }
}
