namespace Mesh.Transport;

/// <summary>Constants of the data plane's protocol. All numbers are little-endian.</summary>
/// <remarks>
/// A frame is a body length (u32), the time when its sender opened it (u64, monotonic microseconds), and a body of entries. An
/// entry is its own length (u16, not including itself), a kind (u8) and the data of that kind. Times in entries are relative to
/// their frame's time. A connection's first frame in each direction is its hello. The dialler sends requests and pings; the
/// listener sends replies and pongs, in any order.
/// </remarks>
internal static class Wire
{
    /// <summary>The oldest protocol version that this program supports. Versions 1 to 5 belong to Mesh 1.x.</summary>
    public const ushort MinVersion = 6;

    /// <summary>
    /// The newest protocol version that this program supports. A connection uses the newest version that both nodes support, so a release
    /// that raises this number keeps <see cref="MinVersion"/> for a rolling upgrade.
    /// </summary>
    public const ushort MaxVersion = 6;

    /// <summary>Bytes before a frame's body: its length and time.</summary>
    public const int FrameHeader = 12;

    /// <summary>Maximum length of a frame's body.</summary>
    public const int MaxFrameBody = 64 * 1024;

    /// <summary>Bytes of an entry's length field.</summary>
    public const int EntryHeader = 2;

    /// <summary>Maximum length of an entry: with its length field it fills a frame.</summary>
    public const int MaxEntry = MaxFrameBody - EntryHeader;

    /// <summary>Longer payloads are sent in parts, so that pings never wait behind them.</summary>
    public const int MaxInline = 32 * 1024;
}

/// <summary>The kind of an entry.</summary>
internal enum EntryKind : byte
{
    Hello = 1,
    HelloAccepted = 2,
    HelloRefused = 3,
    Ping = 4,
    Pong = 5,
    Request = 6,
    Reply = 7,

    /// <summary>A part of the payload of the request or reply with the given id.</summary>
    Part = 8,

    /// <summary>Cancels the request with the given id, which no caller waits for any more.</summary>
    Cancel = 9,

    /// <summary>A <see cref="Membership.RingState"/> of the dialler.</summary>
    RingState = 10,

    /// <summary>The <see cref="Membership.NodeState"/> of the dialler.</summary>
    NodeState = 11,

    /// <summary>A <see cref="Membership.RingState"/> of another node, relayed by the dialler.</summary>
    RelayedRingState = 12,

    /// <summary>The <see cref="Membership.NodeState"/> of another node, relayed by the dialler.</summary>
    RelayedNodeState = 13,

    /// <summary>The dialler's <see cref="Membership.StateDigest"/> over all states that it knows.</summary>
    StateDigest = 14,

    /// <summary>The listener's digest in buckets, because it differs: the dialler then sends the states that differ.</summary>
    StateBuckets = 15,

    /// <summary>The <see cref="FailureDetection.ReplicaStatus"/> of the dialler or the listener.</summary>
    Status = 16,
}

[Flags]
internal enum EntryFlags : byte
{
    None = 0,
    HasKey = 1,

    /// <summary>The payload follows in <see cref="EntryKind.Part"/> entries.</summary>
    InParts = 2,

    /// <summary>A request id follows, which is valid on every node.</summary>
    HasRequestId = 4,

    /// <summary>A trace context follows: the trace is recorded.</summary>
    HasTrace = 8,

    /// <summary>The calls of keyed actors that wait for the request follow.</summary>
    HasCallChain = 16,

    /// <summary>An earlier attempt of the request may have run.</summary>
    MayHaveRun = 32,

    /// <summary>The sender is a voter, and the series of grants to the listener that its last ping announced is still current.</summary>
    IsVouchedFor = 64,

    /// <summary>A <see cref="MetadataBlock"/> follows. This is the last free flag, so add further fields to that block.</summary>
    /// <remarks>In a reply, the time of the method follows instead, in milliseconds.</remarks>
    HasMetadata = 128,
}
