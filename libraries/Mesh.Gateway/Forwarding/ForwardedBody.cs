namespace Mesh.Gateway.Forwarding;

/// <summary>Prepares the body of a forwarded request.</summary>
internal static class ForwardedBody
{
    private static readonly byte[] Empty = [];

    /// <summary>Returns what to send as the body of a message; null for none.</summary>
    internal static HttpContent? Of(ForwardedRequest request, HttpRequestMessage message) => request switch
    {
        { Body: { } kept } => With(message.Content, new ByteArrayContent(kept)),

        // .NET's client sends a request without content again by itself when a connection breaks.
        { HasBody: false } => message.Content is null && !IsRepeatable(message.Method) ? new ByteArrayContent(Empty) : message.Content,

        // In HTTP/2 the server can reset the stream, which ends the body.
        { Routes.Definition.Http2: false } when message.Content is { } streamed => With(streamed, new StreamedBody(streamed)),
        _ => message.Content,
    };

    /// <summary>Whether running a request twice does no harm (RFC 9110, 9.2.2).</summary>
    private static bool IsRepeatable(HttpMethod method) =>
        method == HttpMethod.Get || method == HttpMethod.Head || method == HttpMethod.Options || method == HttpMethod.Trace
        || method == HttpMethod.Put || method == HttpMethod.Delete || method == HttpMethod.Connect;

    private static HttpContent With(HttpContent? former, HttpContent content)
    {
        foreach (var header in former?.Headers.NonValidated ?? default)
        {
            content.Headers.TryAddWithoutValidation(header.Key, header.Value);
        }

        return content;
    }
}
