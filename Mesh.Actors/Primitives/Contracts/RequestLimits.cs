namespace Mesh.Configuration;

/// <summary>The limits for requests, from the configuration section <c>mesh.requests</c>.</summary>
/// <param name="DefaultDeadline">The deadline of a request that does not set its own.</param>
/// <param name="MaxDeadline">The maximum deadline that a request may set.</param>
/// <param name="MaxPayloadBytes">The maximum size of the payload of a request or a reply.</param>
/// <param name="MaxInFlight">The maximum number of requests that callers on this node may have in flight.</param>
/// <param name="Retry">The settings for retries of failed requests.</param>
internal sealed record RequestLimits(
    TimeSpan DefaultDeadline, TimeSpan MaxDeadline, int MaxPayloadBytes, int MaxInFlight, RetryOptions Retry);
