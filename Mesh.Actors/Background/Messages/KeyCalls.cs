using Mesh.Contracts;
using Mesh.Services;
using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>
/// The system calls that every stored key answers. No method of a contract can have their names. Except for
/// <see cref="ChangeReminders"/>, they are harmless from any caller.
/// </summary>
internal static class KeyCalls
{
    /// <summary>Tells the key that it may have messages or reminders to run. The key replies after it has checked its mailbox.</summary>
    public static ReadOnlyMemory<byte> Mail { get; } = TypedCall.ToPayload("$mail", default);

    /// <summary>Announces a job to the workers of the key's node. A node without workers reads this call as <see cref="Mail"/>.</summary>
    public static ReadOnlyMemory<byte> Job { get; } = (byte[])[.. Mail.Span, .. """{"job":true}"""u8];

    /// <summary>Asks the key's node to admit the key's new rows. Only a node that does not offer the service sends this call.</summary>
    public static ReadOnlyMemory<byte> Admit { get; } = (byte[])[.. Mail.Span, .. """{"admit":true}"""u8];

    /// <summary>
    /// Tells the key that a writer other than its owner may have changed it in the store. After the reply, no request sees older state.
    /// </summary>
    public static ReadOnlyMemory<byte> Refresh { get; } = TypedCall.ToPayload("$refresh", default);

    /// <summary>The start of the payload of a <see cref="ReminderChange"/>.</summary>
    public static ReadOnlyMemory<byte> ChangeReminders { get; } = TypedCall.ToPayload("$changeReminders", default);

    /// <summary>The reply to <see cref="Mail"/> from a key that cannot check its mailbox soon. Otherwise the reply is empty.</summary>
    public static ReadOnlyMemory<byte> Delayed { get; } = "delayed"u8.ToArray();

    /// <summary>Answers a system call for an inactive key; null if the key must be activated.</summary>
    /// <remarks>A key that could not even wait for a slot stays in the store, so a node wakes keys no faster than it runs them.</remarks>
    public static AttemptReply? AnswerWithoutActivation(ReadOnlyMemory<byte> payload, BackgroundSlots slots, bool isPaused) =>
        Classify(payload.Span) switch
        {
            RequestKind.Refresh => AttemptReply.Replied(default),
            RequestKind.MailboxNotification when isPaused => AttemptReply.Replied(default), // the sweep finds the key after the pause
            RequestKind.MailboxNotification when slots.Count.Waiting >= BackgroundSlots.MaxWaiting => AttemptReply.Replied(Delayed),
            _ => null,
        };

    /// <summary>Returns the kind of a system call; null for any other payload.</summary>
    public static RequestKind? Classify(ReadOnlySpan<byte> payload)
    {
        if (payload.StartsWith(Mail.Span))
        {
            return RequestKind.MailboxNotification;
        }

        if (payload.StartsWith(ChangeReminders.Span))
        {
            return RequestKind.ReminderChange;
        }

        return payload.StartsWith(Refresh.Span) ? RequestKind.Refresh : null;
    }
}
