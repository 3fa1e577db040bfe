using System.Diagnostics;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>A stored message, job or cancellation, as delivery and the operators' tools see it. <see cref="RowCodec"/> creates it.</summary>
/// <remarks>
/// The members with <c>init</c> come from the columns, and are thread-safe. The other facts are decoded from the arguments on first use,
/// because a batch often ends before it reaches all of its rows.
/// </remarks>
internal sealed class WorkRow(StoredMessage encoded)
{
    private WorkKind? _kind;

    /// <summary>The stored form. Only <see cref="RowCodec"/> interprets it.</summary>
    public StoredMessage Encoded => encoded;

    public required DurableKey Key { get; init; }

    /// <inheritdoc cref="StoredMessage.Seq"/>
    public long Seq => encoded.Seq;

    /// <inheritdoc cref="StoredMessage.Id"/>
    public Guid? Id => encoded.Id;

    /// <inheritdoc cref="StoredMessage.Name"/>
    public MessageName Name => encoded.Name;

    /// <summary>The size of the stored arguments.</summary>
    public int Bytes => encoded.Body.Length;

    public WorkKind Kind => _kind ??= RowCodec.ReadKind(this);

    /// <summary>The state that was last stored. <see cref="GetState"/> also considers the time.</summary>
    public required WorkState State { get; init; }

    /// <summary>When the row can be taken again; null if it is ready or has failed, or if its key has taken it.</summary>
    public required DateTimeOffset? Due { get; init; }

    /// <summary>When a worker's lease ends; null if the row has no lease.</summary>
    public DateTimeOffset? LeaseUntil => State == WorkState.Running ? Due : null;

    /// <summary>The attempts. For a row that a take has returned, they are those before the take.</summary>
    public required MessageTries Tries { get; init; }

    public int Failures => Tries.Failures;

    /// <summary>The attempts without an outcome. One of them may still be running.</summary>
    public int Crashes => AddCrashes(Tries).UnknownEnds;

    /// <summary>Whether a key or a worker has taken the row, and has stored no outcome.</summary>
    public bool IsStarted => Tries.UnknownEnds > 0;

    /// <summary>Whether the row has failed in a way that leaves it without any effect, usually because its sender has no access.</summary>
    public bool IsForbidden => Tries.IsForbidden;

    /// <summary>Whether a worker can run the row. That includes a plain message to the key of a job.</summary>
    public required bool IsForWorkers { get; init; }

    /// <summary>Whether Mesh has chosen the key, as the ID of a job.</summary>
    public required bool HasGeneratedKey { get; init; }

    /// <summary>Whether the row is a job that is delayed, or has a chosen ID.</summary>
    public required bool IsDeferredJob { get; init; }

    public required bool IsJobCancellation { get; init; }

    /// <summary>Whether the row is one run of a schedule. Only its key runs it.</summary>
    public bool IsScheduleRun => Kind == WorkKind.Job && !IsDeferredJob && !HasGeneratedKey;

    /// <summary>Whether the delivery runs <see cref="Method"/>, so that the method's options and the failure handler apply.</summary>
    public required bool RunsMethod { get; init; }

    /// <summary>The method that the sender has named.</summary>
    public string Method => field ??= RowCodec.ReadMethod(this);

    /// <summary>The call with its envelope, such as its context; null if it is unreadable, which happens only if the data was edited.</summary>
    public StoredCall? Call => field ??= RowCodec.ReadCall(this);

    /// <summary>The method and the arguments with the envelope still encoded in them, as a reminder keeps them.</summary>
    public StoredCall RawCall => RowCodec.ReadRawCall(this);

    /// <summary>The call for operators, who see an unreadable call as it is stored.</summary>
    public StoredCall DisplayedCall => Call ?? RawCall;

    /// <summary>Whether Mesh has sent the row for its own purposes.</summary>
    public bool IsSystem => MessageCodec.IsSystemMethod(DisplayedCall.Method);

    /// <summary>The name by which the row cancels or replaces another row, or is canceled or replaced; null for none.</summary>
    public string? DelayName => Call is { } call ? call.Deferral?.Name ?? call.DelayName : null;

    /// <summary>The last failure; null if none is stored.</summary>
    public StoredFailure? Error => field ??= RowCodec.FindError(encoded.Body);

    /// <summary>The failed attempts that <see cref="Failures"/> lacks, because an operator's retry has reset it.</summary>
    public int FailuresBeforeRetry => Math.Max(0, (Error?.AllFailures ?? 0) - Failures);

    /// <summary>The call name that the message had as a reminder; null for any other row.</summary>
    public string? ReminderCallName => field ??= RowCodec.FindReminderCallName(encoded.Body);

    /// <summary>The span that has sent the row; null if it was not recorded.</summary>
    public ActivityContext? SenderSpan => RowCodec.FindSenderSpan(this);

    /// <summary>Returns the state at a time. A row is queued again when its delay or its lease has ended.</summary>
    public WorkState GetState(DateTimeOffset now) => State == WorkState.Failed || Due > now ? State : WorkState.Queued;

    /// <summary>Adds the crashes from before the job was left to the workers to a count of this row's attempts.</summary>
    public MessageTries AddCrashes(MessageTries tries) =>
        Error is { Crashes: > 0 and var crashes } ? tries with { UnknownEnds = tries.UnknownEnds + crashes } : tries;

    /// <summary>Returns when the row was sent, or when a delayed message became due; null if its ID has no time.</summary>
    public DateTimeOffset? FindQueueTime(DateTimeOffset now) =>
        MessageIds.GetUnixMilliseconds(Id, now) is { } time ? DateTimeOffset.FromUnixTimeMilliseconds(time) : null;
}
