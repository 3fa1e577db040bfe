using Mesh.Configuration;

namespace Mesh.Services;

/// <summary>The meaning of <c>queue-limit = auto</c>: a long queue for small requests, and a shorter queue for large requests.</summary>
internal static class QueueLimits
{
    /// <summary>The default of <c>max-in-flight</c>.</summary>
    public const int ForSmallRequests = 65_536;

    public const int ForLargeRequests = 4_096;

    private const int QueueBytes = 256 << 20;

    /// <summary>Returns the length at which a queue rejects a request of a given size.</summary>
    public static int GetQueueLimit(this ServiceDefinition service, int payloadBytes) =>
        payloadBytes > QueueBytes / ForSmallRequests && service.LargeRequestLimit is { } minimum
            ? Math.Min(service.QueueLimit, Math.Max(minimum, QueueBytes / payloadBytes))
            : service.QueueLimit;
}
