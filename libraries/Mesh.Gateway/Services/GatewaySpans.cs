using System.Diagnostics;
using OpenTelemetry.Trace;

namespace Mesh.Gateway.Services;

/// <summary>
/// The gateway's span of a recorded request, by OpenTelemetry's conventions but without the path, which contains keys. Thread-safe.
/// </summary>
/// <remarks>ASP.NET Core would begin its own span before it is known whether the trace is recorded, at a cost for each request.</remarks>
/// <param name="sample">The share of traces that are recorded, 0 to 1, among those that begin here.</param>
internal sealed class GatewaySpans(double sample)
{
    private static readonly ActivitySource Source = new(MeshTraces.SourceName);

    private readonly TraceIdRatioBasedSampler _sampler = new(sample);

    internal Task TraceAsync(HttpContext context, RequestDelegate next) =>
        Source.HasListeners() && TraceOf(context.Request.Headers) is { } trace ? TraceAsync(context, next, trace) : next(context);

    /// <summary>Returns the caller's trace, or a new one; null if it is not recorded, as for most requests.</summary>
    private ActivityContext? TraceOf(IHeaderDictionary headers)
    {
        if (ActivityContext.TryParse(headers.TraceParent, headers.TraceState, isRemote: true, out var caller))
        {
            return caller.TraceFlags.HasFlag(ActivityTraceFlags.Recorded) ? caller : null;
        }

        var id = ActivityTraceId.CreateRandom();
        return _sampler.ShouldSample(new(default, id, string.Empty, ActivityKind.Server)).Decision == SamplingDecision.RecordAndSample
            ? new ActivityContext(id, default, ActivityTraceFlags.Recorded)
            : null;
    }

    private static async Task TraceAsync(HttpContext context, RequestDelegate next, ActivityContext trace)
    {
        var method = context.Request.Method;
        using var span = Source.StartActivity(method, ActivityKind.Server, trace);
        await next(context);
        var route = (context.GetEndpoint() as RouteEndpoint)?.RoutePattern.RawText;
        span?.SetTag("http.request.method", method).SetTag("http.route", route)
            .SetTag("http.response.status_code", context.Response.StatusCode);
        if (span is not null && route is not null)
        {
            span.DisplayName = $"{method} {route}";
        }

        if (context.Response.StatusCode >= StatusCodes.Status500InternalServerError)
        {
            span?.SetStatus(ActivityStatusCode.Error).SetTag("error.type", $"{context.Response.StatusCode}");
        }
    }
}
