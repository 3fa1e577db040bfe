using System.Globalization;

namespace Mesh.Keys;

/// <summary>The request IDs under which an event is delivered without a store: <c>DELIVERY</c>, and then <c>DELIVERY.FAILURES</c>.</summary>
/// <remarks>A retry needs a new request ID, because the receiver answers a known ID with the failure that it remembers.</remarks>
internal static class MemoryEventId
{
    private const char Separator = '.';

    /// <summary>Returns the request ID for the attempt that follows a failure.</summary>
    public static string CreateForRetry(string requestId, int failures) =>
        string.Create(CultureInfo.InvariantCulture, $"{GetDelivery(requestId)}{Separator}{failures}");

    /// <summary>Returns the part of a request ID that all attempts of a delivery share.</summary>
    public static string GetDelivery(string requestId) =>
        requestId.IndexOf(Separator, StringComparison.Ordinal) is >= 0 and var end ? requestId[..end] : requestId;
}
