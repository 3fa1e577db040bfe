using System.Text;
using Mesh.Contracts;
using Mesh.Identity;
using Mesh.Keys;
using Mesh.Services;
using Mesh.Storage;
using Mesh.Telemetry;
using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>Handles the messages and requests for one key of a topic, or for a page of its subscribers.</summary>
/// <remarks>A message that Mesh has sent must never fail or wait in this class, because later events would overtake it.</remarks>
/// <param name="topics">The node's subscribers and recent events.</param>
/// <param name="outbox">The limits of messages.</param>
/// <param name="node">The node's clock and log.</param>
/// <param name="text">The key, as requests name it.</param>
/// <param name="isDurable">Whether state and messages are stored.</param>
internal sealed class TopicRequests(NodeTopics topics, OutboxSettings outbox, NodeContext node, string text, bool isDurable)
    : IKeyRequests
{
    private static readonly byte[] Listen = TypedCall.ToPayload(TopicMessage.Listen, default);
    private static readonly byte[] Replay = TypedCall.ToPayload(TopicMessage.Replay, default);

    private readonly TopicKey? _key = TopicKey.Parse(text);
    private readonly RecentEvents.Feed _feed = topics.Recent.NewFeed();
    private volatile bool _hasSubscribers;
    private long _announced = long.MaxValue; // the last event number in the feed, once this node has numbered an event

    /// <summary>Whether the service of the topic keys has <c>expire-after</c>.</summary>
    public bool Expires { get; init; }

    /// <inheritdoc/>
    public ServiceClass? Class => null;

    /// <inheritdoc/>
    public bool IsTrusted => true;

    /// <inheritdoc/>
    public bool MayForget => !_hasSubscribers;

    /// <summary>Returns whether the key may expire. A topic key must not expire while keys subscribe to it.</summary>
    public bool MayExpire(KeyState state)
    {
        var access = state.Begin(isReadOnly: true);
        try
        {
            return !((IState<TopicState>)access).Value.HasSubscribers();
        }
        catch (IncompatibleStateException)
        {
            return false;
        }
        finally
        {
            access.End();
        }
    }

    /// <inheritdoc/>
    public RequestKind Classify(ReadOnlySpan<byte> payload) => IsListenOrReplay(payload) ? RequestKind.ReadOnlyCall : RequestKind.Call;

    /// <inheritdoc/>
    public ValueTask<Reply> HandleAsync(in Request request, KeyState? state, CancellationToken cancellation)
    {
        if (!isDurable && TopicBatch.Read(request.Payload) is { } batch)
        {
            return new(HandleBatch(batch, request.Context, state!));
        }

        if (_key is not { } key
            || !TypedCall.TryRead(request.Payload.Span, out var name, out _, out var arguments)
            || TopicMessage.Read(request.Payload[^arguments.Length..]) is not { } message)
        {
            return new(Malformed);
        }

        var isReadOnly = IsListenOrReplay(request.Payload.Span);
        var access = state!.Begin(isReadOnly);
        try
        {
            var topicState = (IState<TopicState>)access;
            if (isReadOnly)
            {
                var maxWait = request.Payload.Span.StartsWith(Listen) ? request.TimeLeft / 2 : TimeSpan.Zero;
                return ListenAsync(message, topicState.Value, maxWait, cancellation);
            }

            return new(Apply(key, [(Encoding.UTF8.GetString(name), message)], request.Context, state, access));
        }
        catch (IncompatibleStateException exception)
        {
            return new(exception.Answer);
        }
        finally
        {
            access.End();
        }
    }

    /// <summary>Closes the feed, so that listening nodes switch to the key's next owner.</summary>
    public Task StopAsync(Deactivate order)
    {
        _feed.Close();
        return Task.CompletedTask;
    }

    private static Reply Malformed => Reply.Malformed(ErrorText.Join(
        "bad-arguments", $"'{TopicKey.Service}' is an internal service, and cannot be called directly. Publish with IEvents, and listen "
            + "with IMesh or /v1/events."));

    private static bool IsListenOrReplay(ReadOnlySpan<byte> payload) => payload.StartsWith(Listen) || payload.StartsWith(Replay);

    private Reply HandleBatch(List<ReadOnlyMemory<byte>> payloads, RequestContext? context, KeyState state)
    {
        var calls = new (string, TopicMessage)[payloads.Count];
        foreach (var (index, payload) in payloads.Index())
        {
            if (!TypedCall.TryRead(payload.Span, out var name, out _, out var arguments)
                || TopicMessage.Read(payload[^arguments.Length..]) is not { } message)
            {
                return Malformed;
            }

            calls[index] = (Encoding.UTF8.GetString(name), message);
        }

        var access = state.Begin(isReadOnly: false);
        try
        {
            return _key is { } key ? Apply(key, calls, context, state, access) : Malformed;
        }
        finally
        {
            access.End();
        }
    }

    /// <summary>Applies all calls or none, so that a sender can repeat the calls of a refused batch.</summary>
    private Reply Apply(
        TopicKey key, ReadOnlySpan<(string, TopicMessage)> calls, RequestContext? context, KeyState state, RequestState access)
    {
        var topicState = (IState<TopicState>)access;
        var before = topicState.Value;
        var (sent, published) = (new List<OutgoingMessage>(), new List<LiveEvent>());
        var origin = new EventOrigin(context, ((IKeyOutbox)state).RunningChecks);
        TopicState? after = null;
        foreach (var (method, message) in calls)
        {
            var current = after ?? before;
            if (key.Page.Length > 0 && message.Since != current.Since && method != TopicMessage.Subscribe)
            {
                continue; // the page's subscribers belong to another generation of the topic key
            }

            after = ApplyMessage(key, method, message, PrepareState(key, current, message), origin, sent);
            if (after is null)
            {
                return Malformed;
            }

            if (after.Number > current.Number)
            {
                published.Add(new(after.Number, message.Value));
            }
        }

        if (after is null)
        {
            return Reply.Empty;
        }

        if (after.Number == 0 && !after.HasSubscribers())
        {
            topicState.Clear();
        }
        else if (!ReferenceEquals(after, before))
        {
            topicState.Value = after;
        }

        Volatile.Write(ref _announced, Math.Min(_announced, before.Number)); // numbers restart after the key has expired
        access.Accept();
        _hasSubscribers = after.HasSubscribers();
        var sentAt = ((IKeyOutbox)state).RunningSentAt; // an event keeps the time of its publication
        ((IKeyOutbox)state).Send(MessageTrace.AddCurrent([.. sent.Select(message => message with { SentAt = sentAt })]));
        if (published.Count > 0)
        {
            state.AfterCommit(() => published.ForEach(live => Announce(key, after.Since, live)));
        }

        return Reply.Empty;
    }

    /// <summary>Returns the state to which a message applies. A page forgets subscribers that its topic's key has lost.</summary>
    private TopicState PrepareState(in TopicKey key, TopicState state, in TopicMessage message) =>
        key.Page.Length > 0 ? (state.Since == message.Since ? state : new() { Since = message.Since })
        : state.Since == 0 ? state with { Since = Math.Max(1, node.RequestClock.GetUtcNow().ToUnixTimeMilliseconds()) }
        : state;

    /// <summary>Applies a message, and adds the messages that it causes. Returns null if the message is invalid for this key.</summary>
    private TopicState? ApplyMessage(
        in TopicKey key, string method, in TopicMessage message, TopicState state, EventOrigin origin, List<OutgoingMessage> sent)
    {
        switch (method, message)
        {
            case (TopicMessage.Publish, { Value.IsEmpty: false }) when key.Page.Length == 0:
                state = state with { Number = state.Number + 1 };
                FanOut(key, state, message with { Key = key.Key, Number = state.Number, Since = state.Since }, origin, sent);
                return state;
            case (TopicMessage.Forward, { Value.IsEmpty: false }) when key.Page.Length > 0:
                FanOut(key, state, message, origin, sent);
                return state;
            case (TopicMessage.Subscribe or TopicMessage.Unsubscribe, { Service: { } service, Key: { } subscriber })
                when NameRules.IsService(service)
                    && (RequestKey.FaultOf(subscriber) ?? new DurableKey(service, subscriber).Validate()) is null:
                if (method == TopicMessage.Subscribe && key is { Key: "*", Page: "" } && state is { Number: 0, Subscribers.IsEmpty: true })
                {
                    node.ThrottledLog.Of(key.Topic).WildcardSubscribed(key.Topic, service);
                }

                (state, var digit) = method == TopicMessage.Subscribe
                    ? state.Subscribe($"{service}/{subscriber}", key.Page.Length)
                    : state.Unsubscribe($"{service}/{subscriber}", key.Page.Length);
                if (digit is { } next)
                {
                    sent.Add(new(key.Next(next).ToDurable(), method, (message with { Since = state.Since }).ToJson()));
                }

                return state;
            default:
                return null;
        }
    }

    private void FanOut(TopicKey key, TopicState state, in TopicMessage message, EventOrigin origin, List<OutgoingMessage> sent)
    {
        var byContract = topics.Subscribers.GetReceivers(key.Topic, key.Key);
        if (!state.HasSubscribers() && byContract.Length == 0)
        {
            return;
        }

        var byRequest = state.Subscribers
            .Select(subscriber => subscriber.Split('/', 2))
            .Select(parts => new DurableKey(parts[0], parts[^1]))
            .Where(subscriber => !byContract.Contains(subscriber));
        var receivers = (key.Page.Length == 0 ? byContract : []).Concat(byRequest)
            .GroupBy(subscriber => subscriber.Service)
            .Where(service => !topics.Subscribers.IsRetired(key.Topic, service.Key));
        var call = new StoredCall(EventMethod.NameOf(key.Topic), message.ToJson()) { Context = origin.Context, Checks = origin.Checks };
        var stored = call.ToMessage(key.ToDurable());
        foreach (var service in receivers)
        {
            sent.AddRange(service.Select(subscriber => stored with { To = subscriber }));
            if (isDurable)
            {
                topics.Subscribers.OnEventStored(key.Topic, service.Key);
            }
        }

        sent.AddRange(state.NextPages().Select(digit => (call with { Method = TopicMessage.Forward }).ToMessage(key.Next(digit).ToDurable())));
    }

    private void Announce(in TopicKey key, long since, LiveEvent live)
    {
        topics.Counts.OnPublished(key.Topic);
        _feed.Add(since, live);
        Volatile.Write(ref _announced, live.Number);
        if (topics.Transient.Topics.InCluster.Contains(key.Topic))
        {
            node.ThrottledLog.Of(key.Topic).TransientTopicHasStoredEvents(key.Topic);
            topics.Transient.ReportGap(key); // the listeners follow the transient topic
        }
    }

    private async ValueTask<Reply> ListenAsync(
        TopicMessage position, TopicState state, TimeSpan maxWait, CancellationToken cancellationToken)
    {
        // A listener can be ahead of the key if the numbers have restarted, or if the database was restored.
        if (position.Since == state.Since && position.Number > state.Number)
        {
            _feed.DropAfter(state.Number); // otherwise the listener would get these events repeatedly
        }

        // A new listener starts before events that are committed but not in the feed yet, because it could not fetch them later.
        var announced = Math.Min(Volatile.Read(ref _announced), state.Number);
        var from = position.Since != 0 && position.Since != state.Since ? 0 : Math.Min(position.Number ?? announced, state.Number);
        var wait = from == position.Number && from >= announced ? maxWait : TimeSpan.Zero;
        var page = await _feed.ReadAsync(state.Since, from, wait, cancellationToken).ConfigureAwait(false);
        if (page is { Events: [] } && page.Since == state.Since && page.From < announced)
        {
            page = page with { From = announced }; // these events were lost with an earlier owner, or were evicted by newer events
        }

        if (page is not null && (Expires || !isDurable))
        {
            page = page with { MayReuseNumbers = true };
        }

        return page is null
            ? Reply.Rejected(Reason.Overloaded, $"this node already serves listeners of {RecentEvents.MaxWaiting} topic keys, which is the "
                + "maximum. Retry later, or add nodes.")
            : Reply.With(page.ToBytes(outbox.MaxPayloadBytes));
    }

    /// <summary>What an event passes on to its subscribers, whose nodes may have further send filters.</summary>
    private readonly record struct EventOrigin(RequestContext? Context, PassedChecks? Checks);
}
