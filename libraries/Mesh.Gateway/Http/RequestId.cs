using System.Globalization;

namespace Mesh.Gateway.Http;

/// <summary>Gives each HTTP request the id that its caller sent, or a generated one, and returns it in the response.</summary>
internal static class RequestId
{
    // Random bytes for each request would cost more than the rest of the gateway's own work.
    private static readonly string Start = Guid.NewGuid().ToString("N")[..16];
    private static long _count;

    /// <summary>Assigns the id. An invalid one is replaced, so that the rejection has an id as well.</summary>
    /// <returns>What is wrong with the caller's id; null if nothing is.</returns>
    internal static GatewayFault? Assign(HttpContext context)
    {
        var fault = RequestHeaders.ReadRequestId(context.Request.Headers[GatewayHeaders.RequestId], out var id);
        context.Response.Headers[GatewayHeaders.RequestId] = id ?? New();
        return fault;
    }

    /// <summary>Generates 32 hexadecimal digits: half of them identify this process, the others are a counter.</summary>
    private static string New() =>
        string.Create(CultureInfo.InvariantCulture, $"{Start}{Interlocked.Increment(ref _count):x16}");

    /// <summary>Returns the id that was assigned.</summary>
    internal static string Of(HttpContext context) => context.Response.Headers[GatewayHeaders.RequestId].ToString();
}
