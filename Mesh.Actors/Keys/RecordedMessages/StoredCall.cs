using Mesh.Contracts;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>The call of a message, an event or a reminder, together with what Mesh stores beside its arguments.</summary>
/// <param name="Method">The method's name.</param>
/// <param name="Arguments">The arguments as a JSON object.</param>
internal readonly record struct StoredCall(string Method, byte[] Arguments)
{
    /// <summary>The maximum JSON depth of arguments in a reminder. A key's reminders can have 64 levels, and use two themselves.</summary>
    public const int MaxReminderDepth = 62;

    /// <summary>The context of the call that created this call; null for none.</summary>
    public RequestContext? Context { get; init; }

    /// <summary>The schedule of a recurring reminder, as JSON; null for none.</summary>
    public byte[]? Schedule { get; init; }

    /// <summary>Where the answer to a message goes; null if the sender expects none.</summary>
    public ReplyAddress? ReplyTo { get; init; }

    /// <summary>
    /// The checks that a message from outside a key has passed. Null for a key's own messages, which the key's node has checked, and for
    /// those of earlier releases.
    /// </summary>
    public PassedChecks? Checks { get; init; }

    /// <summary>Null unless the call is a delayed message, or the cancellation of a delayed message.</summary>
    public Deferral? Deferral { get; init; }

    /// <summary>The time for which a delayed message was due, after it has returned to the mailbox; otherwise null.</summary>
    public DateTimeOffset? DueTime { get; init; }

    /// <summary>The name of a delayed message that has a <see cref="DueTime"/>; otherwise null.</summary>
    public string? DelayName { get; init; }

    /// <summary>Whether the call is a plain message to the key of a job, and not that job.</summary>
    public bool IsFollowUp { get; init; }

    /// <summary>Whether a stopping node has stored the call for a route.</summary>
    public bool IsRouted { get; init; }

    /// <inheritdoc cref="OutgoingMessage.Audience"/>
    public MessageAudience Audience { get; init; }

    /// <inheritdoc cref="OutgoingMessage.Due"/>
    public DateTimeOffset? PostponedUntil { get; init; }

    /// <inheritdoc cref="MessageCodec.ReadCall"/>
    public static StoredCall? Parse(string storedMethod, byte[] storedArguments) => MessageCodec.ReadCall(storedMethod, storedArguments);

    /// <inheritdoc cref="MessageCodec.WriteCall"/>
    public (string Method, byte[] Arguments) ToStored() => MessageCodec.WriteCall(this);

    public OutgoingMessage ToMessage(DurableKey to)
    {
        var (method, arguments) = ToStored();
        return new(to, method, arguments) { Audience = Audience, Due = PostponedUntil };
    }
}
