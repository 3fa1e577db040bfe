using System.Text;
using Mesh.Contracts;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>A request on the wire.</summary>
internal static class RequestEntry
{
    private const int MaxServiceBytes = 63; // the longest service name; they are ASCII
    private const int Fixed = 1 + 8 + 1 + 4 + 1 + 2 + 4;

    /// <summary>Upper bound of the entry's length, with or without a trace and the calls that wait for it.</summary>
    public static int SizeOf(InFlightRequest request) =>
        Fixed
        + request.Service.Length
        + ((request.Key?.Length ?? 0) * 3)
        + (request.RequestId is { } requestId ? 2 + (requestId.Length * 3) : 0)
        + (request.AttemptTrace is null ? 0 : TraceField.MaxBytes)
        + (request.Metadata?.Chain is { } chain ? CallChainField.SizeOf(chain) : 0)
        + (request.Metadata is { } metadata ? MetadataBlock.SizeOf(metadata) : 0)
        + (request.Payload.Length <= Wire.MaxInline ? request.Payload.Length : 0);

    /// <param name="request">The request to write.</param>
    /// <param name="frameOpenedAt">What the time left is relative to, on the clock of the request's deadline.</param>
    /// <param name="space">At least <see cref="SizeOf"/> bytes.</param>
    /// <param name="isVouchedFor">See <see cref="EntryFlags.IsVouchedFor"/>.</param>
    public static int Write(InFlightRequest request, TimeSpan frameOpenedAt, Span<byte> space, bool isVouchedFor = false)
    {
        var trace = request.AttemptTrace;
        var chain = request.Metadata?.Chain;
        var block = request.Metadata is { } metadata && MetadataBlock.IsNeeded(metadata) ? metadata : null;
        var timeLeft = Math.Clamp((request.Deadline - frameOpenedAt).TotalMicroseconds, 1, uint.MaxValue);
        var inParts = request.Payload.Length > Wire.MaxInline;
        var writer = new EntryWriter(space);
        writer.WriteByte((byte)EntryKind.Request);
        writer.WriteUInt64(request.WireId);
        writer.WriteByte((byte)(FlagsOf(request, inParts)
            | (isVouchedFor ? EntryFlags.IsVouchedFor : EntryFlags.None)
            | (trace is null ? EntryFlags.None : EntryFlags.HasTrace)
            | (block is null ? EntryFlags.None : EntryFlags.HasMetadata)
            | (chain is null ? EntryFlags.None : EntryFlags.HasCallChain)));
        writer.WriteUInt32((uint)timeLeft);
        Span<byte> service = stackalloc byte[MaxServiceBytes];
        service = service[..Encoding.ASCII.GetBytes(request.Service, service)];
        writer.WriteByte((byte)service.Length);
        writer.WriteBytes(service);
        writer.WriteText(request.Key);
        if (request.RequestId is not null)
        {
            writer.WriteText(request.RequestId);
        }

        if (trace is not null)
        {
            TraceField.Write(ref writer, trace);
        }

        if (chain is not null)
        {
            CallChainField.Write(ref writer, chain);
        }

        if (block is not null)
        {
            MetadataBlock.Write(ref writer, block);
        }

        writer.WriteInt32(request.Payload.Length);
        if (!inParts)
        {
            writer.WriteBytes(request.Payload.Span);
        }

        return writer.Written;
    }

    /// <summary>Reads a request up to its payload.</summary>
    /// <param name="entry">The entry, after its kind.</param>
    /// <param name="sink">Gets the reply.</param>
    /// <param name="frameOpenedAt">What the time left is relative to, on this node's clock.</param>
    /// <param name="payload">The length of the payload, and whether it follows in entries of its own.</param>
    /// <param name="lastService">The service of the request before, whose name it shares if it is the same.</param>
    /// <returns>The request, which is confirmed if its sender has vouched for it.</returns>
    public static IncomingRequest Read(
        ref EntryReader entry, IReplySink sink, TimeSpan frameOpenedAt, out (int Bytes, bool InParts) payload, string? lastService = null)
    {
        var id = entry.ReadUInt64();
        var flags = (EntryFlags)entry.ReadByte();
        var timeLeft = entry.ReadUInt32();
        var service = entry.ReadString(entry.ReadByte(), lastService);
        var key = entry.ReadText();
        var requestId = flags.HasFlag(EntryFlags.HasRequestId)
            ? entry.ReadPlainText(RequestOptions.MaxRequestIdLength)
            : null;
        var trace = flags.HasFlag(EntryFlags.HasTrace) ? TraceField.Read(ref entry) : null;
        var chain = flags.HasFlag(EntryFlags.HasCallChain) ? CallChainField.Read(ref entry) : null;
        var (context, isExternal, isBackground, needsAccessRule) = flags.HasFlag(EntryFlags.HasMetadata) ? MetadataBlock.Read(ref entry) : default;
        payload = (entry.ReadInt32(), flags.HasFlag(EntryFlags.InParts));
        var deadline = frameOpenedAt + TimeSpan.FromMicroseconds((long)timeLeft);
        return new IncomingRequest(id, sink, service, flags.HasFlag(EntryFlags.HasKey) ? key : null, Payload: default, deadline)
        {
            RequestId = requestId,
            MayHaveRun = flags.HasFlag(EntryFlags.MayHaveRun),
            IsConfirmed = flags.HasFlag(EntryFlags.IsVouchedFor),
            Trace = trace,
            Metadata = RequestMetadata.Create(chain, context, isExternal, isBackground, needsAccessRule),
        };
    }

    private static EntryFlags FlagsOf(InFlightRequest request, bool inParts) =>
        (request.Key is null ? EntryFlags.None : EntryFlags.HasKey)
        | (inParts ? EntryFlags.InParts : EntryFlags.None)
        | (request.MayHaveRun || request.IsRepeated ? EntryFlags.MayHaveRun : EntryFlags.None)
        | (request.RequestId is null ? EntryFlags.None : EntryFlags.HasRequestId);
}
