using Mesh.Contracts;

namespace Mesh;

/// <summary>A request, as its handler receives it.</summary>
/// <param name="Service">The service that the request was sent to.</param>
/// <param name="Key">The key: 1 to 1,024 bytes of UTF-8; null for a request without one.</param>
/// <param name="Payload">The caller's bytes. The handler owns them, and may keep them.</param>
/// <param name="TimeLeft">The time to the caller's deadline when the handler was called; above zero.</param>
public readonly record struct Request(string Service, string? Key, ReadOnlyMemory<byte> Payload, TimeSpan TimeLeft)
{
    /// <summary>The id that the caller gave the request; null for none.</summary>
    public string? RequestId { get; init; }

    /// <summary>
    /// A fencing token. Under strict affinity it grows each time keys of the service move to another node: a store that refuses
    /// writes with a lower term than it has seen can't be overwritten by a node that was frozen. 0 otherwise.
    /// </summary>
    public long Term { get; init; }

    /// <summary>The id that all attempts share on all nodes, the caller's or a generated one; null for none.</summary>
    internal string? AttemptsId { get; init; }

    /// <summary>Whether it may have run before: here or on another node, or because its caller has sent the same id again.</summary>
    internal bool MayHaveRun { get; init; }

    /// <summary>
    /// Whether the sender confirms that this node had the right to answer from memory at some moment since the request was sent.
    /// </summary>
    internal bool IsConfirmed { get; init; }

    /// <summary>Whether what it changes is stored together with its reply. Then it may run again, on any node.</summary>
    internal bool IsStored { get; init; }

    /// <summary>What the request asks its key to do. Always <see cref="RequestKind.Call"/> for a service that is not keyed.</summary>
    internal RequestKind Kind { get; init; }
}
