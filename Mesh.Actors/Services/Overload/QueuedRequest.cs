using Mesh.Contracts;

namespace Mesh.Services;

/// <summary>A request of a stateless service that has not started.</summary>
/// <param name="Request">The request.</param>
/// <param name="QueuedAt">The monotonic time at which the request entered the queue; null if it got a place at once.</param>
internal readonly record struct QueuedRequest(IncomingRequest Request, TimeSpan? QueuedAt)
{
    /// <summary>How long the request has waited behind other calls, as the queue's <see cref="WaitMeter"/> counts it.</summary>
    public TimeSpan Waited { get; init; }

    /// <summary>How long the request has then waited in the <see cref="ThreadQueue"/>; null if it was not in that queue.</summary>
    public TimeSpan? ThreadWait { get; init; }
}
