namespace Mesh.Gateway.Http;

/// <summary>The names of the headers that the gateway reads and writes.</summary>
internal static class GatewayHeaders
{
    /// <summary>What the names of all of them begin with.</summary>
    internal const string Prefix = "Mesh-";

    /// <summary>Request: the key, as UTF-8, if the path has none.</summary>
    internal const string Key = "Mesh-Key";

    /// <summary>Request: how long the caller waits at most, in whole milliseconds.</summary>
    internal const string DeadlineMs = "Mesh-Deadline-Ms";

    /// <summary>
    /// Request: <c>true</c> or <c>false</c>; whether running the request twice does no harm. With <c>required</c>, the request is sent only
    /// if its service can repeat it safely.
    /// </summary>
    internal const string Idempotent = "Mesh-Idempotent";

    /// <summary>
    /// Request and response: the id of the request in logs and problem details, generated if the caller sends none. An id from
    /// the caller is passed on with the request: a node that has seen it does not run the request again.
    /// </summary>
    internal const string RequestId = "Mesh-Request-Id";

    /// <summary>Response: the node that answered, or that was tried last.</summary>
    internal const string Node = "Mesh-Node";

    /// <summary>Response: the instance that answered a forwarded request.</summary>
    internal const string Instance = "Mesh-Instance";

    /// <summary>Response: how often the request was sent to a node, or to an instance.</summary>
    internal const string Attempts = "Mesh-Attempts";
}
