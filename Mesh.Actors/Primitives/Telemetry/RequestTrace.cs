using System.Diagnostics;
using Mesh.Contracts;
using Mesh.Primitives;

namespace Mesh.Telemetry;

/// <summary>The spans of one recorded request. Only the request's owner may use it.</summary>
/// <param name="span">The request's own span.</param>
/// <param name="service">Its service.</param>
/// <param name="node">This node.</param>
/// <param name="isPart">Whether another instance ends the span, because the request is hedged.</param>
internal sealed class RequestTrace(Activity span, string service, string node, bool isPart = false)
{
    private Activity? _attempt;

    /// <summary>The request's own span.</summary>
    public Activity Span => span;

    /// <summary>The trace context that is sent with the attempt; null without an attempt.</summary>
    public TraceParent? Attempt { get; set; }

    /// <summary>Starts the span of an attempt that is about to be sent.</summary>
    /// <param name="peer">The node.</param>
    /// <param name="number">1 for the first.</param>
    /// <param name="rule">The rule that chose the node.</param>
    /// <param name="why">The rule's reason, as a sentence.</param>
    public void BeginAttempt(string peer, int number, string rule, string why)
    {
        _attempt = Spans.OfAttempt(span, service, node)?
            .AddTag(Labels.Peer, peer)
            .AddTag("mesh.attempt", number)
            .AddTag("mesh.route.rule", rule)
            .AddTag("mesh.route.reason", why);
        Attempt = _attempt is null ? null : new TraceParent(_attempt.Context);
    }

    /// <summary>Discards the span of an attempt that was not sent.</summary>
    public void DiscardAttempt(string why)
    {
        span.AddEvent(new("not sent", tags: new() { [Labels.Peer] = _attempt?.GetTagItem(Labels.Peer), [Labels.Reason] = why }));
        (_attempt, Attempt) = (null, null);
    }

    /// <summary>Ends the span of an attempt that its node has replied to.</summary>
    public void EndAttempt(in AttemptReply answer) => EndAttempt(answer.Outcome, NameOf(answer.Reason));

    /// <summary>Ends the span of an attempt whose reply does not matter any more.</summary>
    /// <param name="why">Why.</param>
    public void EndAttempt(string why) => EndAttempt(Outcome.Unknown, why);

    /// <summary>Records that an attempt did not end the request.</summary>
    /// <param name="step">What happens instead.</param>
    /// <param name="why">Why.</param>
    public void AddFollowUp(string step, string why) => span.AddEvent(new(step, tags: new() { [Labels.Reason] = why }));

    /// <summary>Ends the request's span.</summary>
    public void End(in RequestResult result)
    {
        if (isPart)
        {
            return;
        }

        span.AddTag("mesh.attempts", result.Attempts);
        Finish(span, result.Outcome, result.Reason);
    }

    /// <inheritdoc cref="Finish(Activity, Outcome, string?)"/>
    public static void Finish(Activity span, Outcome outcome, Reason reason) => Finish(span, outcome, NameOf(reason));

    /// <summary>Records a result on a span, and ends the span.</summary>
    /// <param name="span">The span.</param>
    /// <param name="outcome">How it ended.</param>
    /// <param name="reason">Why; null if there is nothing to explain.</param>
    public static void Finish(Activity span, Outcome outcome, string? reason)
    {
        span.AddTag(Labels.Outcome, EnumNames.Of(outcome));
        if (reason is not null)
        {
            span.AddTag(Labels.Reason, reason);
        }

        if (outcome is not (Outcome.Replied or Outcome.Refused))
        {
            span.SetStatus(ActivityStatusCode.Error, reason);
            span.SetTag(Spans.ErrorType, span.GetTagItem(Spans.ErrorType) ?? reason ?? EnumNames.Of(outcome));
        }

        Spans.End(span);
    }

    private static string? NameOf(Reason reason) => reason == Reason.None ? null : EnumNames.Of(reason);

    private void EndAttempt(Outcome outcome, string? reason)
    {
        if (_attempt is { } attempt)
        {
            (_attempt, Attempt) = (null, null);
            Finish(attempt, outcome, reason);
        }
    }
}
