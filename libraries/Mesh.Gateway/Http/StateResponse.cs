using System.Text.Json.Serialization.Metadata;

namespace Mesh.Gateway.Http;

/// <summary>Writes the current state of this node as JSON that must not be cached.</summary>
internal static class StateResponse
{
    internal static Task WriteAsync<T>(HttpContext context, T document, JsonTypeInfo<T> type)
    {
        context.Response.Headers.CacheControl = "no-store";
        return context.Response.WriteAsJsonAsync(document, type);
    }
}
