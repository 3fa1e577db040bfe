using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Telemetry;
using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>The listeners of a node. The node polls each topic key once, regardless of the number of its listeners. Thread-safe.</summary>
/// <param name="send">Sends the requests to the topic keys.</param>
/// <param name="maxDeadline">The longest deadline of a request.</param>
/// <param name="node">The node's clock and log.</param>
/// <param name="counts">Counts the listeners.</param>
internal sealed class Listeners(SendRequest send, TimeSpan maxDeadline, NodeContext node, TopicCounts counts) : IDisposable
{
    /// <summary>The maximum number of listeners on a node.</summary>
    public const int MaxListeners = 100_000;

    /// <summary>The maximum number of topic keys with listeners. Each of these keys has a request in flight.</summary>
    public const int MaxKeys = 10_000;

    /// <summary>The code of the exception that ends listeners when their node stops.</summary>
    public const string StoppedCode = "node-stopped";

    /// <summary>The deadline of a poll. A topic key replies within half of this time, even if it has no events.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<TopicKey, FollowedKey> _keys = [];
    private readonly UnreadEvents _unread = new();
    private int _listeners;
    private bool _hasStopped;

    /// <summary>Returns whether a topic is transient. The answer can change while nodes are replaced.</summary>
    public Func<string, bool> IsTransient { get; init; } = static _ => false;

    /// <summary>Adds a listener, which the caller must dispose of.</summary>
    /// <param name="key">A valid key.</param>
    /// <param name="after">The number of the last event that the listener has; null for the events from now on.</param>
    /// <exception cref="MeshException">There are too many listeners or topic keys, or the node has stopped.</exception>
    public TopicListener Add(TopicKey key, long? after)
    {
        lock (_gate)
        {
            if (_hasStopped)
            {
                throw CreateStoppedException(key);
            }

            if (_listeners == MaxListeners || (_keys.Count == MaxKeys && !_keys.ContainsKey(key)))
            {
                throw new MeshException(
                    "overloaded",
                    $"Cannot add a listener: {node.Name} has {_listeners} listeners on {_keys.Count} topic keys. The maximum is "
                    + $"{MaxListeners} listeners and {MaxKeys} keys. Retry later, or listen on another node.",
                    Outcome.Rejected,
                    Reason.Overloaded);
            }

            if (!_keys.TryGetValue(key, out var followed))
            {
                _keys[key] = followed = new();

                // The polling loop must not inherit the context of the first listener.
                using var tracked = node.Tracker?.Enter();
                WorkPool.Queue(
                    static state => _ = state.Self.FollowAsync(state.key, state.followed), (Self: this, key, followed), preferLocal: false);
            }

            var listener = new TopicListener(this, key, after, _unread);
            followed.Listeners.Add(listener);
            _listeners++;
            counts.OnListeners(key.Topic, 1);
            if (followed.Position is { } position)
            {
                listener.Begin(position, followed.MayReuseNumbers);
            }

            return listener;
        }
    }

    /// <summary>Returns why the last request to a topic key failed; null if no failure is recorded.</summary>
    public string? GetLastError(TopicKey key)
    {
        lock (_gate)
        {
            return _keys.GetValueOrDefault(key)?.LastError;
        }
    }

    /// <summary>Removes a listener, if it is registered.</summary>
    public void Remove(TopicListener listener)
    {
        lock (_gate)
        {
            if (_keys.TryGetValue(listener.Key, out var followed) && followed.Listeners.Remove(listener))
            {
                _listeners--;
                counts.OnListeners(listener.Key.Topic, -1);
                if (followed.Listeners.Count == 0)
                {
                    _keys.Remove(listener.Key);
                    WorkPool.Cancel(followed.End);
                }
            }
        }
    }

    /// <summary>Fetches the events between a number and the position at which a listener began.</summary>
    /// <remarks>A transient key checks the position too: if the key has moved, the listener could get an event twice.</remarks>
    /// <exception cref="OperationCanceledException">The token was canceled.</exception>
    public ValueTask<EventPage> ReplayAsync(TopicKey key, long after, long position, CancellationToken cancellationToken) =>
        AskAsync(key, TopicMessage.Replay, new() { Number = after, Since = IsTransient(key.Topic) ? position : 0 }, cancellationToken);

    /// <summary>Sends a request to a topic key, and retries until the key replies.</summary>
    /// <exception cref="OperationCanceledException">The token was canceled.</exception>
    private async ValueTask<EventPage> AskAsync(TopicKey key, string method, TopicMessage message, CancellationToken cancellationToken)
    {
        var payload = TypedCall.ToPayload(method, message.ToJson());
        var options = new RequestOptions
        {
            Deadline = Deadline < maxDeadline ? Deadline : maxDeadline,
            Idempotent = true,
            IsReadOnly = true,
            IsSystemRequest = true,
        };
        for (var pause = FirstPause; ; pause = 2 * pause < MaxPause ? 2 * pause : MaxPause)
        {
            var service = IsTransient(key.Topic) ? TopicKey.TransientService : TopicKey.Service;
            var result = await send(service, key.ToString(), payload, options, cancellationToken).ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
            if (result.IsReplied && EventPage.Read(result.Payload) is { } page)
            {
                return page;
            }

            var error = result.Reason == Reason.UnknownService
                ? "no node offers a service that publishes or handles events."
                : result.Detail ?? "the reply of the topic key cannot be read.";
            lock (_gate)
            {
                _keys.GetValueOrDefault(key)?.LastError = error;
            }

            if (pause == MaxPause)
            {
                node.ThrottledLog.Of(nameof(Listeners)).ListenersWait(key.Topic, error);
            }

            await Task.Delay(pause, node.RequestClock, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Lets the listeners of stored topics continue with the first event, after a test has emptied the store.</summary>
    public void Rewind()
    {
        var start = new EventPage(Since: 0, From: 0, []);
        lock (_gate)
        {
            foreach (var (key, before) in _keys.Where(entry => !IsTransient(entry.Key.Topic)).ToArray())
            {
                var followed = _keys[key] = new() { Position = before.Position, MayReuseNumbers = before.MayReuseNumbers };
                followed.Listeners.UnionWith(before.Listeners);
                before.Listeners.Clear();
                WorkPool.Cancel(before.End);
                Deliver(followed, start);
                WorkPool.Queue(self => _ = self.FollowAsync(key, followed, start), this, preferLocal: false);
            }
        }
    }

    /// <summary>Ends all listeners.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _hasStopped = true;
            foreach (var listener in _keys.Values.SelectMany(followed => followed.Listeners).ToArray())
            {
                listener.End(CreateStoppedException(listener.Key));
            }
        }
    }

    private MeshException CreateStoppedException(TopicKey key) =>
        new(StoppedCode, $"Stopped listening to {key}, because the node {node.Name} has stopped.", Outcome.Rejected, Reason.Draining);

    private async Task FollowAsync(TopicKey key, FollowedKey followed, EventPage? start = null)
    {
        try
        {
            var page = start ?? await AskAsync(key, TopicMessage.Replay, new(), followed.End.Token).ConfigureAwait(false);
            while (true)
            {
                Deliver(followed, page);
                var next = new TopicMessage { Since = page.Since, Number = page.Last };
                page = await AskAsync(key, TopicMessage.Listen, next, followed.End.Token).ConfigureAwait(false);
                if (next.Since != 0 && page.Since != next.Since && page.Start == next.Number)
                {
                    Deliver(followed, new(page.Since, From: 0, [])); // the numbers have restarted, and only happen to continue
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The last listener was removed.
        }
    }

    private void Deliver(FollowedKey followed, EventPage page)
    {
        var batch = _unread.Add(page);
        lock (_gate)
        {
            List<TopicListener>? slow = null;
            var hasUpdate = page.Events.Length > 0 || (followed.Position is { } position && position != page.From); // or a gap
            foreach (var listener in followed.Listeners)
            {
                if (followed.Position is null)
                {
                    listener.Begin(page.From, page.MayReuseNumbers);
                }

                if (hasUpdate && !listener.TryAdd(batch))
                {
                    (slow ??= []).Add(listener);
                }
            }

            (followed.Position, followed.LastError) = (page.Last, null);
            followed.MayReuseNumbers |= page.MayReuseNumbers;
            slow?.ForEach(CutOff);
        }

        batch.Release();
    }

    private void CutOff(TopicListener listener)
    {
        counts.OnCutOff(listener.Key.Topic);
        node.ThrottledLog.Of(listener.Key.Topic).ListenerCutOff(listener.Key.Topic);
        listener.End(new MeshException(
            "listener-too-slow",
            $"The listener of {listener.Key} was disconnected, because it reads events more slowly than they are published. Reload the "
            + "current state, and listen again.",
            Outcome.Rejected,
            Reason.Overloaded));
    }

    /// <summary>A key that this node follows. Guarded by the lock.</summary>
    private sealed class FollowedKey
    {
        public HashSet<TopicListener> Listeners { get; } = [];

        public CancellationTokenSource End { get; } = new(); // has no timer, so it needs no disposal

        /// <summary>The number of the last received event; null before the key's first answer.</summary>
        public long? Position { get; set; }

        /// <inheritdoc cref="EventPage.MayReuseNumbers"/>
        public bool MayReuseNumbers { get; set; }

        public string? LastError { get; set; }
    }
}
