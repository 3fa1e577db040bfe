namespace Mesh.Background;

/// <summary>Numbers the events of one key of a transient topic on one node, and detects lost events. Not thread-safe.</summary>
/// <remarks>
/// The feed skips a number wherever events may have been lost, so listeners see a gap. Each feed starts at a random number. A listener
/// that comes from another feed therefore has a number outside of this feed's range, also over HTTP, where it has nothing but the number.
/// </remarks>
/// <param name="events">Keeps the most recent events.</param>
/// <param name="start">The number before the first event.</param>
internal sealed class TransientFeed(RecentEvents.Feed events, long start)
{
    /// <summary>A publisher that has not ended its series, and has been silent for this many seconds, may have lost events.</summary>
    public const int MaxSilentSeconds = 15;

    /// <summary>How long a feed without publishers and listeners stays in memory.</summary>
    public const int MaxIdleSeconds = 60;

    private readonly Dictionary<long, Publisher> _publishers = [];
    private readonly long _start = start;
    private TaskCompletionSource? _changed;
    private int _idleSeconds;

    /// <summary>The number of the last event or gap.</summary>
    public long Last { get; private set; } = start;

    public bool IsExpired => _idleSeconds >= MaxIdleSeconds;

    /// <summary>Completes at the next event or gap, or at <see cref="WakeListeners"/>.</summary>
    public Task Changed => (_changed ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    /// <summary>Adds a batch, and returns the number of its events. Ignores a batch that a later batch has overtaken.</summary>
    public int Add(TransientBatch batch)
    {
        _idleSeconds = 0;
        if (!_publishers.TryGetValue(batch.Publisher, out var publisher))
        {
            _publishers[batch.Publisher] = publisher = new();
        }

        if (batch.Sequence <= publisher.Sequence)
        {
            return 0;
        }

        var (before, added) = (Last, 0);
        var continuesSeries = batch.Previous == 0 ? publisher.HasEnded : batch.Previous == publisher.Sequence;
        if (!continuesSeries)
        {
            Last++;
        }

        (publisher.Sequence, publisher.HasEnded, publisher.SilentSeconds) = (batch.Sequence, batch.IsLast, 0);
        foreach (var json in batch.Events)
        {
            Last++;
            if (!json.IsEmpty)
            {
                events.Add(since: 0, new(Last, json));
                added++;
            }
        }

        if (Last != before)
        {
            WakeListeners();
        }

        return added;
    }

    /// <summary>Returns the events after a number.</summary>
    /// <param name="after">The number; 0 for the oldest event in memory, or null for no events.</param>
    /// <param name="known">Another number that must be from this feed, or 0.</param>
    /// <remarks>A listener from another feed gets no earlier events, because it may have read this feed before.</remarks>
    public EventPage Read(long? after, long known = 0)
    {
        _idleSeconds = 0;
        if (after is not { } from || (from != 0 && !Contains(from)) || (known != 0 && !Contains(known)))
        {
            return new(Since: 0, Last, []);
        }

        var page = events.ReadNow(since: 0, from);
        return page.Events.Length > 0 ? page : page with { From = Last };
    }

    /// <summary>Counts calls instead of reading a clock, so that a pause of the process does not look like a silent publisher.</summary>
    public void OnSecondPassed()
    {
        _idleSeconds++;
        foreach (var (id, publisher) in _publishers)
        {
            if (++publisher.SilentSeconds < MaxSilentSeconds)
            {
                continue;
            }

            _publishers.Remove(id);
            if (!publisher.HasEnded)
            {
                AddGap();
            }
        }
    }

    public void DropEvents() => events.DropAfter(0);

    /// <summary>Tells the listeners that they may have missed events.</summary>
    public void AddGap()
    {
        Last++;
        WakeListeners();
    }

    public void WakeListeners()
    {
        _changed?.SetResult();
        _changed = null;
    }

    private bool Contains(long number) => number >= _start && number <= Last;

    private sealed class Publisher
    {
        public long Sequence { get; set; }

        public bool HasEnded { get; set; } = true;

        public int SilentSeconds { get; set; }
    }
}
