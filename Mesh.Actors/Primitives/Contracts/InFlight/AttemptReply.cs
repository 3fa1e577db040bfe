using System.Text.Json;

namespace Mesh.Contracts;

/// <summary>The result of one attempt, as its node reports it.</summary>
internal readonly record struct AttemptReply(Outcome Outcome, Reason Reason, ReadOnlyMemory<byte> Payload, string? Detail)
{
    /// <summary>Above zero only for <see cref="Reason.Overloaded"/> and <see cref="Reason.StoreUnavailable"/>.</summary>
    public TimeSpan RetryAfter { get; init; }

    /// <summary>The time that was left of the deadline when the method began. Above zero only for a background call that has no reply.</summary>
    public TimeSpan MethodTime { get; init; }

    /// <summary>Whether the method has thrown <see cref="MeshException.RetryLater"/>. The node is not overloaded then.</summary>
    public bool IsRetryLater => RetryLaterRules.FindReason(Outcome, Reason, Detail) is not null;

    /// <summary>The caller cancelled; the handler may have started.</summary>
    public static AttemptReply Cancelled { get; } =
        new(Outcome.Unknown, Reason.Cancelled, default, "the request was canceled while it was in progress. The handler may have run.");

    /// <summary>
    /// The handler stopped when it was cancelled at the deadline; the caller may notice the deadline a moment later.
    /// </summary>
    public static AttemptReply DeadlineExceeded { get; } =
        new(Outcome.Unknown, Reason.DeadlineExceeded, default, "the deadline passed while the request was in progress. The handler may "
            + "have run.");

    /// <summary>Adds <see cref="MethodTime"/>, unless the answer is a reply.</summary>
    public AttemptReply WithMethodTime(TimeSpan? time) => time is null || Outcome == Outcome.Replied
        ? this
        : this with { MethodTime = TimeSpan.FromMilliseconds(Math.Max(1, (long)time.Value.TotalMilliseconds)) };

    public static AttemptReply Replied(ReadOnlyMemory<byte> payload) => new(Outcome.Replied, Reason.None, payload, null);

    public static AttemptReply Rejected(Reason reason, string detail) => new(Outcome.Rejected, reason, default, detail);

    public static AttemptReply Overloaded(string detail, TimeSpan retryAfter) =>
        new(Outcome.Rejected, Reason.Overloaded, default, detail) { RetryAfter = retryAfter };

    public static AttemptReply Failed(Reason reason, string detail) => new(Outcome.HandlerFailed, reason, default, detail);

    /// <summary>
    /// Converts the exception that a handler threw. An uncaught exception of a nested call fails the handler, whatever the outcome of that
    /// call.
    /// </summary>
    public static AttemptReply Thrown(MeshException fault) => fault switch
    {
        { Call: { } call, Outcome: Outcome.Refused } =>
            Failed(Reason.HandlerThrew, $"uncaught error: Call to {call} failed (Refused): {ErrorText.Join(fault.Code, fault.ReadMessage())}"),
        { Call: not null } => Failed(Reason.HandlerThrew, $"uncaught error: {fault.ReadMessage()}"),
        { RetryLaterDelay: { } delay } => Overloaded(RetryLaterRules.ToDetail(fault), delay),
        { IsRefusal: true } => From(Reply.Refusal(fault, JsonSerializerOptions.Web), maxPayloadBytes: int.MaxValue),
        _ => Failed(Reason.HandlerThrew, $"the handler threw {fault.GetType().Name}, {ErrorText.Join(fault.Code, fault.ReadMessage())}"),
    };

    /// <summary>Converts a handler's reply; one above the payload limit becomes a failure.</summary>
    public static AttemptReply From(in Reply reply, int maxPayloadBytes)
    {
        if (reply.Reason != Reason.None && reply.Payload.Length <= maxPayloadBytes)
        {
            return new(reply.Outcome ?? Outcome.Refused, reply.Reason, reply.Payload, reply.Detail) { RetryAfter = reply.RetryAfter };
        }

        return reply.Payload.Length <= maxPayloadBytes
            ? Replied(reply.Payload)
            : Failed(
                Reason.ReplyTooLarge,
                $"the reply is too large: it has {reply.Payload.Length} bytes, and the maximum is {maxPayloadBytes}. Return less data, or "
                + "raise mesh.requests.max-payload.");
    }
}
