using Mesh.Contracts;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>The call of a message, a job, an event or a reminder, together with what Mesh stores beside its arguments.</summary>
/// <param name="Method">The method's name.</param>
/// <param name="Arguments">The arguments as a JSON object.</param>
internal readonly record struct StoredCall(string Method, byte[] Arguments)
{
    /// <summary>The maximum JSON depth of arguments in a reminder. A key's reminders can have 64 levels, and use two themselves.</summary>
    public const int MaxReminderDepth = 62;

    /// <summary>The method that send filters and the test kit see for a cancellation.</summary>
    public const string CancelMethod = "$undefer";

    public WorkKind Kind { get; init; }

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

    /// <inheritdoc cref="StoredMessage.Label"/>
    public string? Label { get; init; }

    /// <summary>Null unless the sender has delayed the call.</summary>
    public Delay? Delay { get; init; }

    /// <summary>Null if no cancellation needs more than the row's columns.</summary>
    public RowLinks? Links { get; init; }

    /// <summary>The call name that a message had as a reminder; null for any other call.</summary>
    public string? ReminderCallName { get; init; }

    /// <summary>Whether a stopping node has stored the call for a route.</summary>
    public bool IsRouted { get; init; }

    /// <summary>Whether the call is a job whose ID the application has chosen. Only its sender knows this.</summary>
    public bool HasChosenId { get; init; }

    /// <summary>The method as send filters see it.</summary>
    public string SentMethod => Kind == WorkKind.Cancellation ? CancelMethod : Method;

    /// <summary>Whether the call sets, replaces or cancels the delayed message with a name.</summary>
    public bool UsesName => Label is not null && Kind != WorkKind.Job;

    /// <param name="method">One of <see cref="CancellationMethods"/>.</param>
    public static StoredCall CreateCancellation(string method) => new(method, "{}"u8.ToArray()) { Kind = WorkKind.Cancellation };

    public OutgoingMessage ToMessage(DurableKey to) => new(to, Method, Arguments)
    {
        Kind = Kind,
        NeedsAdmission = Kind == WorkKind.Cancellation || HasChosenId || UsesName,
        Label = Label,
        Due = Delay?.Stored,
        Delay = Delay?.Duration,
        Envelope = EnvelopeCodec.Write(this),
        IsRouted = IsRouted,
    };
}
