using System.Diagnostics;
using Mesh.Contracts;

namespace Mesh.Telemetry;

/// <summary>
/// Starts and ends Mesh's spans. Leaves the thread's current activity unchanged, except for handler runs. Thread-safe.
/// </summary>
internal static class Spans
{
    /// <summary>OpenTelemetry's attribute for the class of error with which a span has ended.</summary>
    public const string ErrorType = "error.type";

    private static readonly ActivitySource Source = new(MeshTraces.SourceName);

    /// <summary>Starts the span of a request of a caller on this node; null without a listener or a recorded trace.</summary>
    /// <param name="service">Its service; one that some member offers.</param>
    /// <param name="node">This node.</param>
    /// <param name="given">The trace context that the caller gave; null for that of the current activity.</param>
    public static Activity? OfRequest(string service, string node, ActivityContext? given)
    {
        if (!Source.HasListeners() || (given ?? Activity.Current?.Context) is not { } parent)
        {
            return null;
        }

        return IsRecorded(parent) ? Begin("request ", service, node, ActivityKind.Internal, parent) : null;
    }

    /// <summary>Starts the span of one attempt.</summary>
    public static Activity? OfAttempt(Activity request, string service, string node) =>
        Begin("attempt ", service, node, ActivityKind.Client, request.Context);

    /// <summary>Starts the span of a forwarded request, with the target in the given label; null without a listener or a recorded trace.</summary>
    public static Activity? OfForward(in ActivityContext parent, string label, string target, string node) =>
        Source.HasListeners() && IsRecorded(parent) ? Begin("forward ", target, node, ActivityKind.Client, parent, label) : null;

    /// <summary>
    /// Starts the span of a handler's run, which stays the thread's current activity; null
    /// without a listener or a recorded attempt.
    /// </summary>
    /// <param name="trace">The attempt that it belongs to; null unless that is recorded.</param>
    /// <param name="service">Its service.</param>
    /// <param name="node">This node.</param>
    public static Activity? OfRun(TraceParent? trace, string service, string node) =>
        trace is not null && Source.HasListeners()
            ? Begin("run ", service, node, ActivityKind.Server, trace.Context, isEntered: true)
            : null;

    /// <summary>
    /// Starts the span of a message's delivery, which stays the thread's current activity; null without a listener. It is in the trace of
    /// the span that has sent the message, and linked to it, by OpenTelemetry's messaging conventions.
    /// </summary>
    /// <param name="sender">That span; it is recorded.</param>
    /// <param name="service">The receiver's service.</param>
    /// <param name="node">This node.</param>
    public static Activity? OfDelivery(in ActivityContext sender, string service, string node) =>
        Source.HasListeners() && IsRecorded(sender)
            ? Begin("process ", service, node, ActivityKind.Consumer, sender, isEntered: true)?
                .AddLink(new(sender))
                .AddTag("messaging.system", "mesh")
                .AddTag("messaging.operation.name", "process")
                .AddTag("messaging.operation.type", "process")
                .AddTag("messaging.destination.name", service)
            : null;

    /// <summary>Starts the span of a route's message, which stays the current activity; null without a listener or a recorded sender.</summary>
    public static Activity? OfRoutedMessage(in ActivityContext sender, string service, string node) =>
        Source.HasListeners() && IsRecorded(sender) ? Begin("route ", service, node, ActivityKind.Internal, sender, isEntered: true) : null;

    /// <summary>Ends a span, on any thread.</summary>
    public static void End(Activity span)
    {
        var before = new Surroundings();
        span.Stop();
        before.Restore(); // Stop sets what was current when the span started
    }

    private static bool IsRecorded(in ActivityContext context) => (context.TraceFlags & ActivityTraceFlags.Recorded) != 0;

    private static Activity? Begin(
        string what, string service, string node, ActivityKind kind, in ActivityContext parent, string label = Labels.Service,
        bool isEntered = false)
    {
        if (Source.CreateActivity(string.Concat(what, service), kind, parent) is not { Recorded: true } span)
        {
            return null; // the listener does not sample by the parent
        }

        var before = new Surroundings();
        Activity.Current = null; // the parent is explicit, and what is current at the start becomes current again at the end
        span.AddTag(label, service).AddTag(Labels.Node, node).Start();
        if (!isEntered)
        {
            before.Restore();
        }

        return span;
    }

    /// <summary>
    /// What was current on this thread. Restoring an execution context allocates nothing; setting its activity creates a new one.
    /// </summary>
    private readonly struct Surroundings()
    {
        private readonly ExecutionContext? _context = ExecutionContext.Capture();
        private readonly Activity? _current = ExecutionContext.IsFlowSuppressed() ? Activity.Current : null;

        public void Restore()
        {
            if (_context is null)
            {
                Activity.Current = _current; // a suppressed flow has no context to restore
            }
            else
            {
                ExecutionContext.Restore(_context);
            }
        }
    }
}
