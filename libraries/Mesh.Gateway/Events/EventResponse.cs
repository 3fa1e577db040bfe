using Microsoft.AspNetCore.Http.Features;

namespace Mesh.Gateway.Events;

/// <summary>What all responses with server-sent events have in common.</summary>
internal static class EventResponse
{
    internal const string ContentType = "text/event-stream";

    /// <summary>The header in which a client that reconnects names the last event that it has.</summary>
    internal const string LastEventId = "Last-Event-ID";

    /// <summary>After this time without an event, a comment shows that the stream is still active.</summary>
    internal static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(15);

    /// <summary>That comment.</summary>
    internal static readonly ReadOnlyMemory<byte> NothingNew = ": nothing new\n\n"u8.ToArray();

    /// <summary>Makes a response a stream that nobody on its way keeps or holds back.</summary>
    internal static void SetHeaders(HttpContext context)
    {
        var response = context.Response;
        response.ContentType = ContentType;
        response.Headers.CacheControl = "no-store";
        response.Headers["X-Accel-Buffering"] = "no"; // otherwise nginx holds events back
        context.Features.GetRequiredFeature<IHttpResponseBodyFeature>().DisableBuffering();
    }
}
