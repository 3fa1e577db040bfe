using Mesh.Contracts;
using Mesh.Telemetry;

namespace Mesh.Routing;

/// <summary>A valid request of one of this node's callers.</summary>
/// <param name="Service">The service's name.</param>
/// <param name="Key">A valid key, or null.</param>
/// <param name="Position">The key's position on the ring; for a request without a key, its sequence number.</param>
/// <param name="Payload">The caller's bytes, unchanged until the request has ended.</param>
/// <param name="Deadline">A monotonic time.</param>
/// <param name="Idempotent">Whether it may run more than once.</param>
/// <param name="IsStrict">Whether only the key's owner may be asked.</param>
/// <param name="RequestId">The id that all its attempts share; null for none.</param>
/// <param name="HoldsCaller">Whether a handler on this node may start on the caller's thread.</param>
/// <param name="Avoid">A node to avoid; null for most.</param>
/// <param name="Calls">The counters of its service; null if it is not counted.</param>
/// <param name="IsPart">See <see cref="PendingRequest.IsPart"/>.</param>
/// <param name="Trace">The spans of a recorded request; null for most.</param>
/// <param name="Metadata">Null for most requests.</param>
/// <param name="IsReadOnly">See <see cref="RequestOptions.IsReadOnly"/>.</param>
/// <param name="MayHaveRun">Whether the request on whose behalf it is sent may have run before, and this one with it.</param>
/// <param name="IsRepeated">See <see cref="InFlightRequest.IsRepeated"/>.</param>
/// <param name="PinnedTo">See <see cref="RequestOptions.PinnedTo"/>.</param>
/// <param name="Route">See <see cref="RequestOptions.Route"/>.</param>
internal readonly record struct Call(
    string Service,
    string? Key,
    ulong Position,
    ReadOnlyMemory<byte> Payload,
    TimeSpan Deadline,
    bool Idempotent,
    bool IsStrict,
    string? RequestId,
    bool HoldsCaller = true,
    string? Avoid = null,
    ServiceCalls? Calls = null,
    bool IsPart = false,
    RequestTrace? Trace = null,
    RequestMetadata? Metadata = null,
    bool IsReadOnly = false,
    bool MayHaveRun = false,
    bool IsRepeated = false,
    uint PinnedTo = NodeTag.None,
    RouteAttempts? Route = null)
{
    /// <summary>Whether the key's row could answer the call. Only the owner knows request IDs, and a key with a dollar sign can be a query.</summary>
    public bool MayReadRow => IsReadOnly && Idempotent && IsStrict && !IsPart && RequestId is null && Key is not ['$', ..];
}
