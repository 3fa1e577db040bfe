using Mesh.Contracts;

namespace Mesh.Services;

/// <summary>A request of a stateless service that has not started.</summary>
/// <param name="Request">The request.</param>
/// <param name="QueuedAt">The monotonic time at which the request entered the queue; null if it got a place at once.</param>
internal readonly record struct QueuedRequest(IncomingRequest Request, TimeSpan? QueuedAt);
