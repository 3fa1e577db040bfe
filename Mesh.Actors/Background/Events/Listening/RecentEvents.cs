using Mesh.Primitives;
using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>
/// The most recent events of the topic keys on this node. Nodes fetch these events for their listeners. Adding an event never waits: at the
/// memory limit, the oldest events across all keys are evicted. Thread-safe.
/// </summary>
internal sealed class RecentEvents(TimeProvider clock)
{
    /// <summary>The maximum total size of the events.</summary>
    public const int MaxBytes = 16 * 1024 * 1024;

    /// <summary>How many requests may wait for events.</summary>
    public const int MaxWaiting = 100_000;

    private const int MaxPageBytes = 256 * 1024;

    /// <summary>Within this time, a request may have read its key's state before an event that is here.</summary>
    private static readonly TimeSpan JustAdded = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly Queue<(Feed Feed, LiveEvent Event)> _all = new();
    private readonly TimeProvider _clock = clock;
    private long _bytes;
    private int _waiting;

    /// <summary>Creates the feed of a key that has become active here.</summary>
    public Feed NewFeed() => new(this);

    /// <summary>The most recent events of one key.</summary>
    internal sealed class Feed(RecentEvents recent)
    {
        private readonly List<LiveEvent> _events = []; // the entries before _first were evicted
        private int _first;
        private long _since;
        private TimeSpan _addedAt;
        private TaskCompletionSource? _changed;
        private bool _isClosed;

        /// <summary>Adds a committed event.</summary>
        /// <param name="since">See <see cref="TopicState.Since"/>.</param>
        /// <param name="live">The event.</param>
        public void Add(long since, LiveEvent live)
        {
            lock (recent._gate)
            {
                if (since != _since || (_first < _events.Count && live.Number <= _events[^1].Number))
                {
                    Clear();
                }

                (_since, _addedAt) = (since, recent._clock.Monotonic());
                _events.Add(live);
                recent._all.Enqueue((this, live));
                for (recent._bytes += live.Bytes; recent._bytes > MaxBytes;)
                {
                    var (feed, oldest) = recent._all.Dequeue();
                    recent._bytes -= oldest.Bytes;
                    feed.Drop(oldest);
                }

                Wake();
            }
        }

        /// <summary>Removes the events after a number, because the key's state has reverted to that number.</summary>
        public void DropAfter(long number)
        {
            lock (recent._gate)
            {
                while (_first < _events.Count && _events[^1].Number > number)
                {
                    _events.RemoveAt(_events.Count - 1);
                }
            }
        }

        /// <summary>Ends all current and future waits, because this node no longer serves the key.</summary>
        public void Close()
        {
            lock (recent._gate)
            {
                _isClosed = true;
                Wake();
            }
        }

        /// <summary>Returns the events after a number; null if too many requests are waiting.</summary>
        /// <param name="since">The <see cref="EventPage.Since"/> value in the key's state.</param>
        /// <param name="from">The number after which to read.</param>
        /// <param name="maxWait">How long to wait if there are no events.</param>
        /// <param name="cancellationToken">Ends the wait.</param>
        public async ValueTask<EventPage?> ReadAsync(long since, long from, TimeSpan maxWait, CancellationToken cancellationToken)
        {
            Task changed;
            lock (recent._gate)
            {
                var page = Read(since, from);
                if (page.Events.Length > 0 || maxWait <= TimeSpan.Zero || _isClosed)
                {
                    return page;
                }

                if (recent._waiting == MaxWaiting)
                {
                    return null;
                }

                recent._waiting++;
                changed = (_changed ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
            }

            await changed.WaitAsync(maxWait, recent._clock, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            lock (recent._gate)
            {
                recent._waiting--;
                return Read(since, from);
            }
        }

        /// <summary>Returns the events after a number, without waiting.</summary>
        public EventPage ReadNow(long since, long from)
        {
            lock (recent._gate)
            {
                return Read(since, from);
            }
        }

        private EventPage Read(long since, long from)
        {
            if (since != _since && _first < _events.Count)
            {
                if (recent._clock.Monotonic() - _addedAt < JustAdded)
                {
                    (since, from) = (_since, 0);
                }
                else
                {
                    Clear(); // an operator has dropped the key's state
                }
            }

            var (start, end) = (_first, _events.Count);
            while (start < end)
            {
                var middle = (start + end) / 2;
                (start, end) = _events[middle].Number > from ? (start, middle) : (middle + 1, end);
            }

            for (var bytes = 0; end < _events.Count && bytes < MaxPageBytes; end++)
            {
                bytes += _events[end].Bytes;
            }

            return new(since, from, [.. _events.GetRange(start, end - start)]);
        }

        private void Drop(LiveEvent oldest)
        {
            if (_first < _events.Count && _events[_first] == oldest)
            {
                _events[_first++] = null!;
                if (2 * _first >= _events.Count)
                {
                    _events.RemoveRange(0, _first);
                    _events.TrimExcess();
                    _first = 0;
                }
            }
        }

        private void Clear()
        {
            _events.Clear();
            _first = 0;
        }

        private void Wake()
        {
            _changed?.SetResult();
            _changed = null;
        }
    }
}
