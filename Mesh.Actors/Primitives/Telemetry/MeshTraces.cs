namespace Mesh;

/// <summary>The name of Mesh's activity source (<c>System.Diagnostics.ActivitySource</c>).</summary>
/// <remarks>
/// Mesh continues existing traces, but does not start traces. A request has spans if the caller's current activity is recorded, or if the
/// request's <see cref="MeshRequest.Trace"/> is recorded. The code that starts a trace, such as the HTTP gateway, makes the sampling
/// decision.
/// </remarks>
public static class MeshTraces
{
    /// <summary>The name to pass to OpenTelemetry's <c>AddSource</c>.</summary>
    public const string SourceName = "Mesh";
}
