using System.Buffers;
using System.Collections.Immutable;
using System.Diagnostics;
using Mesh.Contracts;
using Mesh.FailureDetection;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Routing;
using Mesh.Telemetry;
using Mesh.Transport;

namespace Mesh.Fuzz.Targets.Wire;

/// <summary>What the data plane's own writers write.</summary>
internal static class WireSeeds
{
    public static readonly NodeIdentity Dialler = new("node2", 2);
    public static readonly NodeIdentity Listener = new("node1", 1);
    public static readonly NodeIdentity Other = new("node3", 3);

    private const string Key = "ä/ö";

    private static readonly Versioned<RingState> Ring = new(new RingState("s", 7, 3, true), 8);
    private static readonly NodeState State = new(true, 2, [new Fence(Other, TimeSpan.FromSeconds(2)), new Fence(Dialler, TimeSpan.Zero)]);

    /// <summary>A hello that the listener accepts.</summary>
    public static Hello Hello { get; } = new(Mesh.Transport.Wire.MinVersion, Mesh.Transport.Wire.MaxVersion, "mesh", Dialler, Listener, 7);

    /// <summary>One entry of each kind, without its length.</summary>
    public static IEnumerable<byte[]> Entries =>
    [
        Entry(Hello, Mesh.Transport.Hello.Write),
        Entry(new HelloAnswer(Mesh.Transport.Wire.MaxVersion, null), HelloAnswer.Write),
        Entry(HelloAnswer.Removed(Dialler, Listener), HelloAnswer.Write),
        Entry(1UL, PingEntry.WritePing),
        Entry(1UL, PingEntry.WriteQuestion),
        Entry((1UL, true), PingEntry.WritePong),
        Entry((1UL, true, ImmutableArray.Create(new Silence(Other, TimeSpan.FromSeconds(2)))), PingEntry.WriteAnswer),
        Entry(Ring, RingStateEntry.Write),
        Entry(new RelayedState<RingState>(Other, Ring), RingStateEntry.WriteRelayed),
        Entry(new Versioned<NodeState>(State, 9), NodeStateEntry.Write),
        Entry(new RelayedState<NodeState>(Other, new(State, 9)), NodeStateEntry.WriteRelayed),
        Entry(7UL, StateDigestEntry.Write),
        Entry(new ulong[StateDigest.Buckets], StateDigestEntry.WriteBuckets),
        Entry(Request(null, null, 0), WriteRequest),
        Entry(Request(Key, null, 20), WriteRequest),
        Entry(Request(Key, "id-1", 20), WriteRequest),
        Entry(Request(Key, "node2 7", Mesh.Transport.Wire.MaxInline + 1), WriteRequest),
        Entry(Traced(Request(Key, "id-1", 20)), WriteRequest),
        Entry(AttemptReply.Replied(new byte[10]), static (answer, space) => ReplyEntry.Write(5, answer, space)),
        Entry(AttemptReply.Replied(new byte[Mesh.Transport.Wire.MaxInline + 1]), static (answer, space) => ReplyEntry.Write(5, answer, space)),
        Entry(AttemptReply.Overloaded("full", TimeSpan.FromSeconds(1)), static (answer, space) => ReplyEntry.Write(5, answer, space)),
        Entry(new Transfer(5, new byte[100]), PartEntry.Write),
        Entry(5UL, CancelEntry.Write),
        Entry(
            new StatusEntry(new() { Number = 1, AsideBecause = ReplicaProblem.Draining, HeldKeys = [1, 2], Unreached = [3] }, Seen: 1, Reach.CutOff),
            StatusEntry.Write),
    ];

    /// <summary>Each of these entries in its own frame, all of them in one, and a payload in parts.</summary>
    public static IEnumerable<byte[]> Frames =>
    [
        .. Entries.Select(entry => Framed(entry)),
        Framed([.. Entries]),
        InParts(Entry(Request(Key, null, Mesh.Transport.Wire.MaxInline + 1), WriteRequest)),
        InParts(Entry(AttemptReply.Replied(new byte[Mesh.Transport.Wire.MaxInline + 1]), static (answer, space) => ReplyEntry.Write(RequestId, answer, space))),
    ];

    /// <summary>Returns entries as the bytes of a connection.</summary>
    public static byte[] Framed(params ReadOnlySpan<byte[]> entries)
    {
        var frames = new FrameBuffer(new StoppedClock());
        foreach (var entry in entries)
        {
            frames.Add(entry, entry.Length, static (entry, space) =>
            {
                entry.CopyTo(space);
                return entry.Length;
            });
        }

        var bytes = new ArrayBufferWriter<byte>();
        frames.WriteTo(bytes);
        return bytes.WrittenSpan.ToArray();
    }

    /// <summary>Returns an entry as its writer writes it.</summary>
    public static byte[] Entry<T>(T what, WriteEntry<T> write)
    {
        var space = new byte[Mesh.Transport.Wire.MaxEntry];
        return space[..write(what, space)];
    }

    private static ulong RequestId => Request(null, null, 0).WireId;

    private static byte[] InParts(byte[] head) => Framed(
        head,
        Entry(new Transfer(RequestId, new byte[Mesh.Transport.Wire.MaxInline]), PartEntry.Write),
        Entry(new Transfer(RequestId, new byte[1]), PartEntry.Write));

    private static PendingRequest Request(string? key, string? requestId, int payloadBytes)
    {
        var request = new RequestTable(1, _ => { }, new CallTraffic(TimeProvider.System)).Rent()!;
        (request.Service, request.Key, request.RequestId, request.Payload) = ("s", key, requestId, new byte[payloadBytes]);
        request.Deadline = TimeSpan.FromSeconds(5);
        return request;
    }

    private static PendingRequest Traced(PendingRequest request)
    {
        var context = new ActivityContext(
            ActivityTraceId.CreateFromBytes("sixteen bytes :)"u8), ActivitySpanId.CreateFromBytes("8 bytes."u8), ActivityTraceFlags.Recorded, "vendor=1");
        request.Trace = new RequestTrace(new Activity("request"), "s", "node2") { Attempt = new TraceParent(context) };
        return request;
    }

    private static int WriteRequest(PendingRequest request, Span<byte> space) => RequestEntry.Write(request, default, space);
}
