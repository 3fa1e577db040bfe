using Mesh;

namespace Shop;

/// <summary>Limits the requests of a customer. The key is the customer.</summary>
[MeshService("rate-limiter")]
public interface IRateLimiter
{
    /// <summary>Counts a request. Returns zero if the request is allowed, or otherwise the time to wait.</summary>
    ValueTask<TimeSpan> Take(CancellationToken cancellation = default);
}
