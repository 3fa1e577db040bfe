using Mesh.Membership;
using Mesh.Primitives;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Mesh.Transport;

/// <summary>The listener's side of one connection: answers the dialler's hello and pings, and takes its requests.</summary>
internal sealed class InboundLink : IEntrySink
{
    private readonly ConnectionContext _connection;
    private readonly DataPlane _plane;
    private readonly Action? _greeted;
    private readonly Outbox _outbox;
    private readonly FrameReader _frames;
    private readonly TransitDelay _transit = new();
    private readonly InboundRequests _requests;
    private HelloAnswer? _answer; // to the hello; null until that is received
    private NodeIdentity? _peer; // null until the hello was accepted
    private StatusChannel? _statuses; // the same
    private long _delay; // of the current frame, in microseconds; includes the offset of the two clocks
    private long? _delayOfPing; // of the frame that the last ping came in
    private bool _hasAnswered; // the link itself has queued an answer in this read; requests are answered later
    private bool _hasConfirmed; // the same for rounds of ReadConfirmations

    /// <summary>Creates the listener's side of an accepted connection.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="plane">State that all connections share.</param>
    /// <param name="greeted">Called once the peer's hello is accepted.</param>
    public InboundLink(ConnectionContext connection, DataPlane plane, Action? greeted = null)
    {
        _greeted = greeted;
        _connection = connection;
        _plane = plane;
        _outbox = new Outbox(
            connection.Transport.Output, plane.RequestClock, plane.Options.Links.MaxOutboxBytes, _ => connection.Abort(), plane.Sent)
        {
            Pool = plane.Pool,
        };
        _frames = new FrameReader(connection.Transport.Input, this, plane.Received);
        _requests = new InboundRequests(plane, _outbox);
    }

    private string Remote => _peer?.Name ?? _connection.RemoteEndPoint?.ToString() ?? "an unknown peer";

    private bool IsGreeted => _answer is { Refusal: null };

    private CancellationToken NodeStops =>
        _connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;

    /// <summary>Serves the connection until one side closes it. Doesn't throw.</summary>
    public async Task RunAsync()
    {
        try
        {
            using var stop = NodeStops.Register(_connection.Transport.Input.CancelPendingRead);
            if (await GreetedAsync().ConfigureAwait(false))
            {
                await ServeAsync().ConfigureAwait(false);
            }
        }
        catch (WireProtocolException fault)
        {
            _plane.RefusalLog.Record(_connection, fault.Message, _peer?.Name);
        }
        catch (Exception fault) when (fault is IOException or ConnectionAbortedException or OperationCanceledException)
        {
            _plane.Log.InboundLost(Remote, fault.Message);
        }
        catch (Exception fault)
        {
            _plane.ThrottledLog.Of(RefusalLog.SubjectOf(_connection)).InboundFailed(fault, Remote);
        }

        if (_statuses is not null)
        {
            _plane.Statuses.Close(_statuses);
        }

        _outbox.Close();
        _connection.Abort();
        await _outbox.WrittenAsync().ConfigureAwait(false); // the caller frees the connection's buffers after this
    }

    public void OnFrame(long sentAt)
    {
        var receivedAt = _plane.RequestClock.MonotonicMicroseconds();
        _delay = receivedAt - sentAt;
        _requests.CountFrom = TimeSpan.FromMicroseconds(receivedAt - _transit.LatenessOf(sentAt, receivedAt));
    }

    public void OnEntry(EntryKind kind, EntryReader entry)
    {
        switch (kind)
        {
            case EntryKind.Hello when _answer is null:
                OnHello(Hello.Read(ref entry));
                break;
            case EntryKind.Ping when IsGreeted:
                OnPing(
                    entry.ReadUInt64(), PingEntry.AsksForSilent(ref entry), PingEntry.ReadList(ref entry), PingEntry.ReadReport(ref entry));
                break;
            case EntryKind.Request when IsGreeted:
                _requests.OnRequest(ref entry);
                break;
            case EntryKind.Cancel when IsGreeted:
                _plane.Services.Cancel(_requests, entry.ReadUInt64());
                break;
            case EntryKind.Part when IsGreeted:
                _requests.OnPart(entry.ReadUInt64(), entry.Take(entry.Remaining));
                break;
            case EntryKind.RingState when IsGreeted:
                _plane.States.Receive(_peer!, RingStateEntry.Read(ref entry));
                break;
            case EntryKind.NodeState when IsGreeted:
                _plane.States.Receive(_peer!, NodeStateEntry.Read(ref entry));
                break;
            case EntryKind.RelayedRingState when IsGreeted:
                _plane.States.Receive(_peer!, RingStateEntry.ReadRelayed(ref entry));
                break;
            case EntryKind.RelayedNodeState when IsGreeted:
                _plane.States.Receive(_peer!, NodeStateEntry.ReadRelayed(ref entry));
                break;
            case EntryKind.StateDigest when IsGreeted:
                OnDigest(entry.ReadUInt64());
                break;
            case EntryKind.Status when _statuses is not null:
                _plane.Statuses.OnEntry(_statuses, StatusEntry.Read(ref entry));
                break;
            default:
                throw new WireProtocolException($"received an unexpected protocol entry of kind {(byte)kind}");
        }
    }

    /// <summary>Reads until the hello is accepted; false if there is nothing to serve.</summary>
    private async Task<bool> GreetedAsync()
    {
        var limit = _plane.Options.Links.HelloTimeout * _plane.InboundDoubt;
        using var timeout = new CancellationTokenSource(limit, _plane.Clock);
        try
        {
            // A refused dialler closes the connection once it has read the reason, or after its own hello timeout.
            while (!IsGreeted)
            {
                if (!await _frames.ReadAsync(timeout.Token).ConfigureAwait(false))
                {
                    return false;
                }
            }

            return true;
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested && _answer is null)
        {
            _plane.RefusalLog.Record(_connection, $"the client sent no handshake within {limit} (mesh.links.hello-timeout)");
            return false;
        }
        catch (Exception fault) when (
            _answer is { Refusal: not null } && fault is WireProtocolException or OperationCanceledException)
        {
            return false; // it was refused, which has been logged already
        }
    }

    private async Task ServeAsync()
    {
        RequestBatch? batch;
        do
        {
            AnswerNow();
            batch = _requests.Take(); // initially the requests that came with the hello
            if (_outbox.RoomAsync() is { IsCompleted: false } room)
            {
                batch?.Queue();
                batch = null;
                await room.ConfigureAwait(false);
            }
        }
        while (await ReadWhileRunning(batch));

        _requests.Take()?.Queue();
    }

    /// <summary>
    /// Starts the next read. Answers to confirmation rounds are sent with the batch's replies if the batch runs at once: a frame of their
    /// own would cost more than both.
    /// </summary>
    private ReadAwaitable ReadWhileRunning(RequestBatch? batch)
    {
        var hasConfirmed = _hasConfirmed;
        _hasConfirmed = false; // reset first, because the next read may set the field on another thread
        var read = _frames.ReadWhileRunning(batch);
        if (hasConfirmed && !read.RunsBatch)
        {
            _outbox.WriteNow();
        }

        return read;
    }

    /// <summary>
    /// Writes the answers to pings on the reading thread. They must wait neither for a pool thread nor for the requests that arrived with
    /// them.
    /// </summary>
    private void AnswerNow()
    {
        if (_hasAnswered)
        {
            _hasAnswered = false;
            _outbox.WriteNow();
        }
    }

    private void OnHello(Hello hello)
    {
        var answer = AnswerTo(hello);
        _answer = answer;
        _outbox.Append(answer, HelloAnswer.MaxBytes, HelloAnswer.Write);
        if (answer.Refusal is null)
        {
            _peer = hello.From;
            _plane.Statuses.Open(_statuses = new(hello.From, _outbox, isInbound: true));
            _greeted?.Invoke();
        }
        else
        {
            _plane.RefusalLog.Record(_connection, answer.Refusal);
        }
    }

    private HelloAnswer AnswerTo(Hello hello) => _plane.Self switch
    {
        null => Starting(hello),
        _ when (_connection as SecureConnection)?.Peer is { } peer && !peer.Allows(hello.From.Name) =>
            new HelloAnswer(0, $"the connecting node claims to be {hello.From.Name}, but its certificate is for {peer}"),
        var self when _plane.Leases.Removed.Contains(hello.From) => HelloAnswer.Removed(hello.From, self.From),
        var self => HelloAnswer.To(hello, self),
    };

    private HelloAnswer Starting(Hello hello)
    {
        if (hello.To.Name == _plane.Options.Node.Name)
        {
            _plane.RecordDialled();
        }

        return new(0, "the target node is starting, and has not joined a cluster yet");
    }

    /// <summary>Answers a digest that differs from this node's own, so that the peer sends the states that differ.</summary>
    private void OnDigest(ulong whole)
    {
        if (_plane.States.ReceiveDigest(_peer!, whole) is { } sums)
        {
            _outbox.Append(sums, StateDigestEntry.BucketsSize, StateDigestEntry.WriteBuckets, bounded: true, kick: false);
            _hasAnswered = true;
        }
    }

    /// <summary>
    /// Answers a ping. A peer that was removed since its hello gets a refusal instead: it may have been frozen, and not know.
    /// </summary>
    private void OnPing(ulong sentAt, bool asks, long list, in PingReport report)
    {
        if (PingEntry.IsRound(sentAt))
        {
            _hasConfirmed = true;
        }
        else
        {
            _hasAnswered = true;
            Learn(report, list);
        }

        if (_plane.Leases.Removed.Contains(_peer!))
        {
            var refusal = HelloAnswer.Removed(_peer!, _plane.Self!.From);
            _outbox.Append(refusal, HelloAnswer.MaxBytes, HelloAnswer.Write, kick: false);
            return;
        }

        var (grantor, now) = (_plane.Leases.Grantor, _plane.Clock.Monotonic());
        if (grantor?.Answer(_peer!, now, list) is { } grant)
        {
            var silent = asks ? grantor.ReportSilentAt(now) : [];
            _outbox.Append((sentAt, grant, silent), PingEntry.SizeOf(silent) + PingEntry.GrantSize, PingEntry.WriteAnswer, kick: false);
        }
        else
        {
            _outbox.Append((sentAt, false), PingEntry.Size, PingEntry.WritePong, kick: false);
        }
    }

    private void Learn(in PingReport report, long list)
    {
        if (_delayOfPing is { } delay && report.RoundTripMicroseconds > 0)
        {
            _transit.Correct(delay, report.RoundTripMicroseconds);
        }

        _delayOfPing = _delay;
        _plane.Statuses.Confirm(_statuses!);
        _requests.Voucher.Learn(report.Series == 0 ? null : new SeriesOfVoter(_peer!, report.Series), list);
    }
}
