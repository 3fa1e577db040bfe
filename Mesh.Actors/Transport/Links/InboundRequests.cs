using Mesh.Contracts;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>The requests received on one connection, from their entries to their replies.</summary>
/// <remarks>Any thread may reply. Only the thread that currently reads the connection may call the other members.</remarks>
internal sealed class InboundRequests(DataPlane plane, Outbox outbox) : IReplySink
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    private readonly PayloadAssembler<IncomingRequest> _assemblies = new();
    private readonly BatchPace _pace = new();
    private RequestBatch? _batch;
    private int _batchSize = 16; // of the previous batch
    private int _unanswered;
    private string? _lastService;

    /// <summary>Decides whether the sender can vouch for this node's lease.</summary>
    public Voucher Voucher { get; } = new(plane.Leases.Own);

    /// <summary>What the times in the current frame are relative to, on this node's clock.</summary>
    public TimeSpan CountFrom { get; set; }

    /// <exception cref="WireProtocolException">Its payload doesn't have the announced length.</exception>
    public void OnRequest(ref EntryReader entry)
    {
        var request = RequestEntry.Read(ref entry, this, CountFrom, out var payload, _lastService);
        _lastService = request.Service;
        if (request.IsConfirmed && !Voucher.Counts)
        {
            request = request with { IsConfirmed = false };
        }

        var limit = plane.Options.Requests.MaxPayloadBytes;
        Interlocked.Increment(ref _unanswered);
        if (payload.Bytes > limit)
        {
            request.Answer(AttemptReply.Rejected(
                Reason.TooLarge,
                $"the payload has {payload.Bytes} bytes; the limit of the receiving node is {limit} (mesh.requests.max-payload)."));
        }

        if (payload.InParts)
        {
            _assemblies.Begin(request.Id, request, payload.Bytes, keep: payload.Bytes <= limit);
        }
        else if (payload.Bytes <= limit)
        {
            Add(request with { Payload = entry.Take(payload.Bytes).ToArray() });
        }
    }

    /// <exception cref="WireProtocolException">It isn't the expected part.</exception>
    public void OnPart(ulong id, ReadOnlySpan<byte> part)
    {
        if (_assemblies.TryFinish(id, part, out var request, out var payload) && payload is not null)
        {
            Add(request with { Payload = payload });
        }
    }

    /// <summary>Returns the requests received since the last call, to be run.</summary>
    public RequestBatch? Take()
    {
        var batch = _batch;
        if (batch is not null)
        {
            _batch = null;
            _batchSize = batch.Size;
        }

        return batch;
    }

    /// <inheritdoc/>
    public void Reply(ulong id, in AttemptReply answer)
    {
        Interlocked.Decrement(ref _unanswered);
        outbox.Append(
            new Addressed(id, answer),
            ReplyEntry.SizeOf(answer),
            static (reply, space) => ReplyEntry.Write(reply.Id, reply.Answer, space),
            transfer: ReplyEntry.InParts(answer) ? new Transfer(id, answer.Payload) : default,
            kick: !RequestBatch.RunsHereFor(this));
    }

    /// <summary>Sends the replies that were appended without starting to write.</summary>
    public void Kick() => outbox.WriteNow();

    private void Add(in IncomingRequest request)
    {
        var limit = plane.Options.Requests.MaxInFlight;
        if (Volatile.Read(ref _unanswered) > limit)
        {
            request.Answer(AttemptReply.Overloaded(
                $"the receiving node already has {limit} unanswered requests from this connection (mesh.requests.max-in-flight). "
                + "Retry later.", RetryAfter));
            return;
        }

        (_batch ??= new RequestBatch(this, plane, _pace, _batchSize)).Add(request);
    }

    private readonly record struct Addressed(ulong Id, AttemptReply Answer);
}
