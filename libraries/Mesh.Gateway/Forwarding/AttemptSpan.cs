using System.Diagnostics;
using Mesh.Primitives;
using Mesh.Telemetry;
using Mesh.Upstreams;

namespace Mesh.Gateway.Forwarding;

/// <summary>The span of one attempt, and the trace context that is sent to the instance.</summary>
internal static class AttemptSpan
{
    private const string TraceParent = "traceparent";
    private const string TraceState = "tracestate";

    /// <summary>
    /// Begins a span; null if nobody listens or the trace is not recorded, as for most requests. In either case the message
    /// continues the trace that this node takes part in; without one, it keeps the caller's trace context.
    /// </summary>
    internal static Activity? Begin(HttpRequestMessage message, ForwardedRequest request, Attempt attempt, string node)
    {
        if (Activity.Current is not { } current)
        {
            return null;
        }

        var span = Spans.OfForward(current.Context, UpstreamMeter.Label, request.Routes.Name, node)?
            .AddTag(Labels.Instance, attempt.Instance.Name)
            .AddTag("mesh.attempt", request.Attempts)
            .AddTag("mesh.route.rule", EnumNames.Of(attempt.Rule));
        var propagated = span ?? current;
        message.Headers.Remove(TraceParent);
        message.Headers.Remove(TraceState);
        message.Headers.TryAddWithoutValidation(
            TraceParent, $"00-{propagated.TraceId}-{propagated.SpanId}-{(byte)propagated.ActivityTraceFlags:x2}");
        if (propagated.TraceStateString is { Length: > 0 } state)
        {
            message.Headers.TryAddWithoutValidation(TraceState, state);
        }

        return span;
    }

    /// <summary>Ends the span of an attempt whose response's headers have arrived.</summary>
    internal static void Answered(Activity span, int status)
    {
        var (_, outcome, reason) = ResponseMeaning.Of(status);
        span.AddTag("http.response.status_code", status);
        RequestTrace.Finish(span, outcome, reason);
    }

    /// <summary>Ends the span of an attempt without a response.</summary>
    internal static void Failed(Activity span, string why) => RequestTrace.Finish(span, Outcome.Unknown, why);
}
