using Mesh.Contracts;
using Mesh.Membership;
using Mesh.Primitives;
using Microsoft.AspNetCore.Connections;

namespace Mesh.Transport;

/// <summary>The dialler's side of one connection: sends requests and pings, and receives replies and pongs.</summary>
internal sealed class OutboundLink : IEntrySink, IAsyncDisposable
{
    private readonly ConnectionContext _connection;
    private readonly DataPlane _plane;
    private readonly ILinkEvents _events;
    private readonly Outbox _outbox;
    private readonly FrameReader _frames;
    private readonly PayloadAssembler<AttemptReply> _assemblies = new();
    private readonly BatchPace _pace = new();
    private ReplyBatch? _ended; // the continuations that the current read has unblocked
    private int _endedBefore = 16; // the size of that batch after the previous read
    private HelloAnswer? _helloAnswer;
    private NodeIdentity? _peer; // null until the hello was sent
    private volatile StatusChannel? _statuses; // null until the hello was accepted
    private bool _hasFrameAnswered; // whether the frame that is being read has had an answer to this node
    private int _closed;
    private bool _awaitsBuckets; // a digest was sent and has not been answered
    private ulong _publishedUpTo; // all own ring states up to this number were sent

    public OutboundLink(ConnectionContext connection, DataPlane plane, ILinkEvents events)
    {
        _connection = connection;
        _plane = plane;
        _events = events;
        _outbox = new Outbox(
            connection.Transport.Output, plane.RequestClock, plane.Options.Links.MaxOutboxBytes, _ => connection.Abort(), plane.Sent)
        {
            Pool = plane.Pool,
        };
        Pings = new SentPings(plane, _outbox);
        _frames = new FrameReader(connection.Transport.Input, this, plane.Received);
    }

    /// <summary>The pings that are sent over this connection.</summary>
    public SentPings Pings { get; }

    /// <summary>What was handed to the connection, in the count of <see cref="InFlightRequest.OutboxEnd"/>.</summary>
    public long Taken => _outbox.Taken;

    /// <summary>Sends the hello and waits for the answer; null if the peer closes the connection without one.</summary>
    public async Task<HelloAnswer?> GreetAsync(Hello hello, CancellationToken cancellation)
    {
        _peer = hello.To;
        _outbox.Append(hello, Hello.MaxBytes, Hello.Write);
        while (_helloAnswer is null)
        {
            if (!await _frames.ReadAsync(cancellation).ConfigureAwait(false) && _helloAnswer is null)
            {
                return null;
            }
        }

        return _helloAnswer;
    }

    /// <summary>Reads replies until the connection is lost, reports that once, and frees the connection.</summary>
    public async Task RunAsync()
    {
        var cause = "an internal error occurred on this node";
        try
        {
            while (await _frames.ReadWhileRunning(TakeEnded()))
            {
            }

            cause = "the peer closed the connection";
        }
        catch (WireProtocolException fault)
        {
            cause = fault.Message;
        }
        catch (Exception fault) when (fault is IOException or ConnectionAbortedException or OperationCanceledException)
        {
            cause = fault.Message;
        }
        catch (Exception fault)
        {
            _plane.ThrottledLog.Of(_events.PeerName).LinkFailed(fault, _events.PeerName);
        }

        TakeEnded()?.Queue();
        Close(cause);
        await DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Closes the connection and frees it. Only for the code that reads it, after the last read.</summary>
    public async ValueTask DisposeAsync()
    {
        Close("the connection is no longer needed");
        await _outbox.WrittenAsync().ConfigureAwait(false);
        await _connection.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Closes the connection; safe to call more than once.</summary>
    public void Close(string cause)
    {
        _outbox.Close(); // from here on nothing is published on this connection, so OnLost can find everything that was
        _connection.Abort();
        if (_statuses is { } statuses)
        {
            _plane.Statuses.Close(statuses);
        }

        if (Interlocked.Exchange(ref _closed, 1) == 0)
        {
            _events.OnLost(this, cause);
        }
    }

    /// <summary>Publishes this node's state to the peer.</summary>
    /// <param name="states">Has the state.</param>
    /// <param name="onlyChanges">Whether to leave out the ring states that this connection has already sent.</param>
    /// <returns>Whether there was room for all of it; otherwise it must be published again.</returns>
    public bool PublishState(StateGossip states, bool onlyChanges = false)
    {
        var node = states.OwnReport.Node;
        var hasRoom = Appended(_outbox.Append(node, NodeStateEntry.SizeOf(node.State), NodeStateEntry.Write, bounded: true));
        var sent = onlyChanges ? Volatile.Read(ref _publishedUpTo) : 0;
        var highest = sent;
        foreach (var ring in states.OwnReport.Rings.Where(ring => ring.Number > sent))
        {
            highest = Math.Max(highest, ring.Number);
            hasRoom &= Appended(_outbox.Append(ring, RingStateEntry.MaxBytes, RingStateEntry.Write, bounded: true));
        }

        Volatile.Write(ref _publishedUpTo, hasRoom ? highest : 0); // a race can lower the number, which only repeats states
        return hasRoom;
    }

    /// <summary>Relays other nodes' states. Those that there is no room for are found missing by the next digest.</summary>
    public void RelayStates(StateGossip states, ReadOnlySpan<StateKey> keys)
    {
        foreach (var key in keys)
        {
            if (key.Service == StateKey.TheNode && states.RelayedNode(key) is { } node)
            {
                _outbox.Append(
                    node, NodeStateEntry.RelayedSizeOf(node.Report.State), NodeStateEntry.WriteRelayed, bounded: true, kick: false);
            }
            else if (states.RelayedRing(key) is { } ring)
            {
                _outbox.Append(
                    ring, RingStateEntry.MaxRelayedBytes, RingStateEntry.WriteRelayed, bounded: true, kick: false);
            }
        }

        _outbox.WriteNow();
    }

    /// <summary>Sends a digest of all states that this node knows; the peer only answers if its own differs.</summary>
    public void SendDigest(StateGossip states)
    {
        Volatile.Write(ref _awaitsBuckets, true);
        _outbox.Append(states.Digest.Whole, StateDigestEntry.Size, StateDigestEntry.Write, bounded: true);
    }

    /// <summary>Serializes the request and publishes it as in flight, both under the outbox's lock.</summary>
    public SendResult TrySend(InFlightRequest request)
    {
        var transfer = default(Transfer);
        if (request.Payload.Length > Wire.MaxInline)
        {
            if (!_outbox.HasRoomFor(request.Payload.Length))
            {
                return SendResult.Full; // the append below would refuse it too, but after the copy
            }

            // The caller may reuse its memory once the request has ended, while parts may still wait to be sent.
            transfer = new Transfer(request.WireId, request.Payload.ToArray());
        }

        var result = _outbox.Append(
            new Sending(request, _outbox, Pings),
            RequestEntry.SizeOf(request),
            static (sending, space) => RequestEntry.Write(sending.Request, sending.Outbox.FrameOpenedAt, space, sending.Pings.VouchForPeer),
            static (sending, end) =>
            {
                sending.Request.OutboxEnd = end;
                sending.Request.PublishInFlight();
            },
            transfer,
            bounded: true);
        return result switch
        {
            AppendResult.Appended => SendResult.Sent,
            AppendResult.Full => SendResult.Full,
            _ => SendResult.NotConnected,
        };
    }

    /// <summary>
    /// Notifies the peer that no caller waits for the attempt any more. Dropped if the outbox is full: queued entries matter more.
    /// </summary>
    public void TrySendCancel(ulong id) =>
        _outbox.Append(id, CancelEntry.Size, CancelEntry.Write, bounded: true);

    public void OnFrame(long sentAt) => _hasFrameAnswered = false;

    public void OnEntry(EntryKind kind, EntryReader entry)
    {
        // The peer sends its status unasked, so a status does not show that this node's packets arrive.
        if (!_hasFrameAnswered && kind != EntryKind.Status)
        {
            _hasFrameAnswered = true;
            _events.OnReceived(_plane.Clock.Monotonic());
        }

        switch (kind)
        {
            case EntryKind.HelloAccepted or EntryKind.HelloRefused when _helloAnswer is null:
                OnHelloAnswer(HelloAnswer.Read(kind, ref entry));
                break;
            case EntryKind.HelloRefused when HelloAnswer.Read(kind, ref entry) is { IsRemoved: true } refused:
                _events.OnRemoved(refused.Refusal!); // the hello was accepted, but the removal came later
                break;
            case EntryKind.Pong when _helloAnswer is not null:
                OnPong(ref entry);
                break;
            case EntryKind.Reply when _helloAnswer is not null:
                OnReply(ReplyEntry.Read(ref entry), ref entry);
                break;
            case EntryKind.StateBuckets when _helloAnswer is not null:
                OnBuckets(StateDigestEntry.ReadBuckets(ref entry));
                break;
            case EntryKind.Part when _helloAnswer is not null:
                OnPart(entry.ReadUInt64(), entry.Take(entry.Remaining));
                break;
            case EntryKind.Status when _statuses is { } statuses:
                _plane.Statuses.OnEntry(statuses, StatusEntry.Read(ref entry));
                break;
            default:
                throw new WireProtocolException($"received an unexpected protocol entry of kind {(byte)kind}");
        }
    }

    private void OnHelloAnswer(in HelloAnswer answer)
    {
        _helloAnswer = answer;
        if (answer.IsRemoved)
        {
            _events.OnRemoved(answer.Refusal!);
        }
        else if (answer.Refusal is null && _peer is not null)
        {
            _plane.Statuses.Open(_statuses = new(_peer, _outbox, isInbound: false));
        }
    }

    private void OnPong(ref EntryReader entry)
    {
        var now = _plane.Clock.Monotonic();
        if (PingEntry.ReadRound(ref entry) is { } answered)
        {
            var ended = _events.OnConfirmation(now, answered.Round, ReadAnswer(answered.Granted, ref entry));
            for (var i = 0; i < ended?.Count; i++)
            {
                Ended.Add(ended[i]);
            }

            return;
        }

        var (sentAt, granted) = PingEntry.ReadPong(ref entry);
        if (sentAt > now)
        {
            throw new WireProtocolException("received a pong for a ping that was not sent");
        }

        Pings.OnAnswer(sentAt);
        _events.OnPong(now, now - sentAt, ReadAnswer(granted, ref entry));
        if (_statuses is { } statuses)
        {
            _plane.Statuses.Confirm(statuses);
        }
    }

    private static VoterAnswer ReadAnswer(bool isGranted, ref EntryReader entry)
    {
        var silent = PingEntry.ReadSilent(ref entry);
        return new(isGranted, PingEntry.ReadGrant(ref entry), silent);
    }

    /// <summary>Sends the states that differ to a peer whose digest differs from this node's, once for each digest.</summary>
    private void OnBuckets(ulong[] sums)
    {
        if (!Volatile.Read(ref _awaitsBuckets))
        {
            return;
        }

        Volatile.Write(ref _awaitsBuckets, false);
        var states = _plane.States;
        PublishState(states);
        RelayStates(states, states.DifferingFrom(sums));
    }

    private static bool Appended(AppendResult result) => result == AppendResult.Appended;

    private void OnReply(in ReplyHead head, ref EntryReader entry)
    {
        if (head.InParts)
        {
            var limit = _plane.Options.Requests.MaxPayloadBytes;
            var tooLarge = head.PayloadBytes > limit;
            _assemblies.Begin(
                head.Id,
                tooLarge
                    ? AttemptReply.Failed(
                        Reason.ReplyTooLarge, $"the reply has {head.PayloadBytes} bytes; the limit is {limit} (mesh.requests.max-payload).")
                    : head.Answer,
                head.PayloadBytes,
                keep: !tooLarge);
        }
        else
        {
            _events.OnAnswer(head.Id, head.Answer with { Payload = entry.Take(head.PayloadBytes).ToArray() }, Ended);
        }
    }

    private void OnPart(ulong id, ReadOnlySpan<byte> part)
    {
        if (_assemblies.TryFinish(id, part, out var answer, out var payload))
        {
            _events.OnAnswer(id, answer with { Payload = payload }, Ended);
        }
    }

    private ReplyBatch Ended => _ended ??= new ReplyBatch(_plane.Batches, _pace, _endedBefore);

    /// <summary>Returns the continuations that the last read has unblocked.</summary>
    private ReplyBatch? TakeEnded()
    {
        var ended = _ended;
        if (ended is not null)
        {
            _ended = null;
            _endedBefore = Math.Max(1, ended.Size);
        }

        return ended;
    }

    private readonly record struct Sending(InFlightRequest Request, Outbox Outbox, SentPings Pings);
}
