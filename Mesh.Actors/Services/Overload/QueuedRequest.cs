using Mesh.Contracts;

namespace Mesh.Services;

/// <summary>A request of a stateless service that has not started.</summary>
/// <param name="Request">The request.</param>
/// <param name="Wait">Null if the request got a place at once, and without <c>max-queue-wait</c>.</param>
internal readonly record struct QueuedRequest(IncomingRequest Request, QueueWait? Wait);
