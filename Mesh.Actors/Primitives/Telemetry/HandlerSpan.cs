using System.Diagnostics;
using Mesh.Contracts;

namespace Mesh.Telemetry;

/// <summary>The span of a handler's run. It is the current activity while the handler's own code runs.</summary>
internal sealed class HandlerSpan
{
    private readonly Activity _span;
    private Activity? _before;

    private HandlerSpan(Activity span, Activity? before) => (_span, _before) = (span, before);

    /// <summary>Starts a span and makes it current; null without a listener or a recorded trace.</summary>
    public static HandlerSpan? Of(in IncomingRequest request, string node) =>
        request.Trace is null ? null : Begin(request, node);

    /// <summary>Makes the span current when the handler's code continues on this thread.</summary>
    public void Enter() => (_before, Activity.Current) = (Activity.Current, _span);

    /// <summary>
    /// Restores the previous activity when the handler's code has returned. Work that it left running keeps the span.
    /// </summary>
    public void Leave() => Activity.Current = _before;

    /// <summary>Ends the span.</summary>
    public void End(in AttemptReply answer) => RequestTrace.Finish(_span, answer.Outcome, answer.Reason);

    private static HandlerSpan? Begin(in IncomingRequest request, string node)
    {
        var before = Activity.Current;
        return Spans.OfRun(request.Trace, request.Service, node) is { } span ? new HandlerSpan(span, before) : null;
    }
}
