using Mesh.Membership;
using Mesh.Telemetry;
using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>The keys of transient topics that are on this node. Thread-safe.</summary>
internal sealed class TransientFeeds : IDisposable
{
    public const int MaxFeeds = 100_000;

    private const int TicksPerSecond = 4;

    /// <summary>Numbers stay below 2^53, so that JavaScript can read them, and above the numbers of stored topics.</summary>
    private const long MinStart = 1L << 48;
    private const long MaxStart = 1L << 52;

    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1) / TicksPerSecond;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, TransientFeed> _feeds = [];
    private readonly TransientTopics _topics;
    private readonly NodeContext _node;
    private readonly Func<bool> _isDraining;
    private readonly Random _random;
    private readonly RecentEvents _recent;
    private readonly ITimer _timer;
    private (MeshView? View, bool IsDraining) _routing;
    private MeshView _checkedView = MeshView.Empty;
    private int _ticks;

    /// <param name="topics">Knows the owners of the keys.</param>
    /// <param name="node">The node's name, clock and log.</param>
    /// <param name="isDraining">Returns whether the node is stopping.</param>
    /// <param name="random">Chooses the first numbers. Its seed must differ between the runs of a node.</param>
    public TransientFeeds(TransientTopics topics, NodeContext node, Func<bool> isDraining, Random random)
    {
        (_topics, _node, _isDraining, _random) = (topics, node, isDraining, random);
        _recent = new(node.RequestClock);
        _timer = node.RequestClock.CreateTimer(_ => OnTick(), null, Tick, Tick);
    }

    /// <summary>The size of the largest reply.</summary>
    public required int MaxPayloadBytes { get; init; }

    /// <summary>Returns the number of events that were added; null if there is no room for another key.</summary>
    public int? Add(string key, TransientBatch batch)
    {
        lock (_gate)
        {
            return GetFeed(key)?.Add(batch);
        }
    }

    /// <summary>Returns the events that a node asks for; null if there is no room for another key.</summary>
    /// <param name="key">The topic key.</param>
    /// <param name="message">Has the arguments of <see cref="TransientFeed.Read"/>.</param>
    /// <param name="maxWait">How long to wait if there is neither an event nor a gap.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async ValueTask<EventPage?> ReadAsync(string key, TopicMessage message, TimeSpan maxWait, CancellationToken cancellationToken)
    {
        TransientFeed? feed;
        Task changed;
        lock (_gate)
        {
            feed = GetFeed(key);
            var page = feed?.Read(message.Number, message.Since);
            if (feed is null || page!.Last != message.Number || maxWait <= TimeSpan.Zero)
            {
                return page;
            }

            changed = feed.Changed;
        }

        // Publishers can return to the owner at any time, so listeners must not wait long anywhere else.
        var isOwner = !_isDraining() && _topics.FindOwner(key) == _node.Name;
        await changed.WaitAsync(isOwner || maxWait < Tick ? maxWait : Tick, _node.RequestClock, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_gate)
        {
            return feed.Read(message.Number, message.Since);
        }
    }

    /// <summary>Drops the recent events of all keys. The numbering continues, so that publishers and listeners see no gap.</summary>
    public void DropEvents()
    {
        lock (_gate)
        {
            foreach (var feed in _feeds.Values)
            {
                feed.DropEvents();
            }
        }
    }

    public void Dispose() => _timer.Dispose();

    private TransientFeed? GetFeed(string key)
    {
        ReportLostMembers(); // now, so that the gap comes before the events that follow the removal
        if (!_feeds.TryGetValue(key, out var feed) && _feeds.Count < MaxFeeds)
        {
            _feeds[key] = feed = new(_recent.NewFeed(), _random.NextInt64(MinStart, MaxStart));
        }

        return feed;
    }

    private void OnTick()
    {
        var (view, isDraining) = (_topics.View, _isDraining());
        bool keysMayHaveMoved;
        lock (_gate)
        {
            ReportLostMembers();
            keysMayHaveMoved = !ReferenceEquals(view, _routing.View) || isDraining != _routing.IsDraining;
            _routing = (view, isDraining);
            if (keysMayHaveMoved)
            {
                foreach (var feed in _feeds.Values)
                {
                    feed.WakeListeners(); // their next requests go to the current owners
                }
            }

            _ticks = (_ticks + 1) % TicksPerSecond;
            if (_ticks == 0)
            {
                AgeFeeds();
            }
        }

        if (keysMayHaveMoved)
        {
            foreach (var (topic, subscriber) in _topics.FindSubscribers())
            {
                _node.ThrottledLog.Of(topic).TransientTopicHasSubscriber(topic, subscriber);
            }
        }
    }

    /// <summary>A node that has crashed or is partitioned may have had events for any key, even without an open series.</summary>
    private void ReportLostMembers()
    {
        var (before, view) = (_checkedView, _topics.View);
        _checkedView = view;
        if (ReferenceEquals(before, view) || TransientTopics.FindTopicsOfLostMembers(before, view) is not { Count: > 0 } lost)
        {
            return;
        }

        foreach (var (key, feed) in _feeds)
        {
            if (lost.Contains(key[..key.IndexOf('/', StringComparison.Ordinal)]))
            {
                feed.AddGap();
            }
        }
    }

    private void AgeFeeds()
    {
        foreach (var (key, feed) in _feeds)
        {
            feed.OnSecondPassed();
            if (feed.IsExpired)
            {
                _feeds.Remove(key);
            }
        }
    }
}
