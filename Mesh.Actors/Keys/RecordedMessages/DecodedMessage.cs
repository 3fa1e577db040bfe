using System.Diagnostics;
using Mesh.Contracts;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>A stored message as delivery and the operators' tools see it. Not thread-safe.</summary>
/// <remarks>The body is decoded on first use, because a batch often ends before it reaches all of its messages.</remarks>
internal sealed class DecodedMessage(StoredMessage row)
{
    /// <summary>Decodes a message that was read without a take, and may therefore be postponed or parked.</summary>
    public DecodedMessage(MessageItem item)
        : this(item.Message) => (RetryAt, IsParked) = (item.Due, item.IsParked);

    /// <summary>The encoded form.</summary>
    public StoredMessage Row => row;

    public long Seq => row.Seq;

    /// <inheritdoc cref="StoredMessage.Name"/>
    public MessageName Name => row.Name;

    /// <inheritdoc cref="StoredMessage.Tried"/>
    public MessageTries Tried => row.Tried;

    public MessageKind Kind => MessageCodec.GetKind(row.Method);

    /// <summary>Whether the message is a job that is delayed, or has a chosen ID.</summary>
    public bool IsDeferredJob => row.Method == JobRows.DeferredMethod;

    /// <summary>Whether the delivery runs <see cref="Method"/>, so that the method's options and the failure handler apply.</summary>
    public bool RunsMethod => Kind == MessageKind.Call || IsDeferredJob;

    /// <summary>The method that the sender has named.</summary>
    public string Method => field ??= Kind != MessageKind.Call && Call is { } call ? call.Method : MessageCodec.GetMethod(row.Method);

    /// <summary>Whether Mesh has sent the message for its own purposes.</summary>
    public bool IsSystem => MessageCodec.IsSystemMethod(DisplayedCall.Method);

    /// <summary>The call; null if it is unreadable, which happens only if the data was edited.</summary>
    public StoredCall? Call => field ??= MessageCodec.ReadCall(row.Method, row.Body);

    /// <summary>The call for operators, who see an unreadable call as it is stored.</summary>
    public StoredCall DisplayedCall => Call ?? new(row.Method, MessageCodec.RemoveError(row.Body));

    /// <summary>The last failure; null if none is stored.</summary>
    public StoredFailure? Error => field ??= MessageCodec.FindError(row.Body);

    /// <summary>The failed attempts that <see cref="Tried"/> lacks, because an operator's retry has reset it.</summary>
    public int FailuresBeforeRetry => Math.Max(0, (Error?.AllFailures ?? 0) - Tried.Failures);

    /// <summary>The call name that the message had as a reminder; null for any other message.</summary>
    public string? ReminderCallName => field ??= MessageCodec.FindReminderCallName(row.Body);

    /// <summary>The span that has sent the message; null if it was not recorded.</summary>
    public ActivityContext? SenderSpan => MessageTrace.FindSenderSpan(row.Body);

    /// <summary>The time of the next attempt; null unless the message is postponed.</summary>
    public DateTimeOffset? RetryAt { get; }

    private bool IsParked { get; }

    /// <inheritdoc cref="RowKind"/>
    public RowKind GetKind(DurableKey key) => RowKinds.Classify(key, this);

    /// <summary>Adds the <see cref="StoredFailure.Crashes"/> to the attempts that the row counts.</summary>
    public MessageTries AddCrashes(MessageTries tries) =>
        Error is { Crashes: > 0 and var crashes } ? tries with { UnknownEnds = tries.UnknownEnds + crashes } : tries;

    public MessageState GetState(DateTimeOffset now)
    {
        if (IsParked)
        {
            return MessageState.Failed;
        }

        return RetryAt > now ? MessageState.Retrying : MessageState.Queued;
    }

    /// <summary>Returns when the message was sent, or when a delayed message became due; null if its ID has no time.</summary>
    public DateTimeOffset? FindQueueTime(DateTimeOffset now) =>
        MessageIds.GetUnixMilliseconds(row.Id, now) is { } time ? DateTimeOffset.FromUnixTimeMilliseconds(time) : null;
}

/// <summary>What the delivery of a message does.</summary>
internal enum MessageKind
{
    /// <summary>Runs a method. Events, and delayed messages that have become due, have this kind too.</summary>
    Call,

    /// <summary>Sets the reminder that holds a call until it is due. A job waits in its row instead.</summary>
    Delayed,

    /// <summary>Removes a delayed message.</summary>
    Cancellation,
}

/// <summary>The state that the row of a message shows.</summary>
internal enum MessageState
{
    /// <summary>The message may run. Only the owner of its key knows whether it is running.</summary>
    Queued,

    /// <summary>The message is postponed.</summary>
    Retrying,

    /// <summary>The message is parked (a dead letter).</summary>
    Failed,
}
