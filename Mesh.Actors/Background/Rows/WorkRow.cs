using System.Diagnostics;
using System.Text.Json;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>A stored message, job or cancellation, as delivery and the operators' tools see it.</summary>
/// <remarks>The envelope and the error are decoded on first use, because a batch often ends before it reaches all of its rows.</remarks>
internal sealed class WorkRow(DurableKey key, StoredMessage columns)
{
    public StoredMessage Columns => columns;

    public DurableKey Key => key;

    /// <inheritdoc cref="StoredMessage.Seq"/>
    public long Seq => columns.Seq;

    /// <inheritdoc cref="StoredMessage.Id"/>
    public Guid? Id => columns.Id;

    /// <inheritdoc cref="StoredMessage.Name"/>
    public MessageName Name => columns.Name;

    /// <summary>The size of the stored arguments.</summary>
    public int Bytes => columns.Body.Length;

    public WorkKind Kind => columns.Kind;

    /// <summary>The stored state. <see cref="GetState"/> also considers the time.</summary>
    public WorkState State => columns.State;

    public string Method => columns.Method;

    /// <inheritdoc cref="StoredMessage.Label"/>
    public string? Label => columns.Label;

    /// <inheritdoc cref="StoredMessage.Due"/>
    public DateTimeOffset? Due => columns.Due;

    /// <inheritdoc cref="StoredMessage.LeaseUntil"/>
    public DateTimeOffset? LeaseUntil => columns.LeaseUntil;

    /// <inheritdoc cref="StoredMessage.IsHeld"/>
    public bool IsHeld => columns.IsHeld;

    /// <inheritdoc cref="StoredMessage.AwaitsAdmission"/>
    public bool AwaitsAdmission => columns.AwaitsAdmission;

    /// <summary>Whether the sender has delayed the row.</summary>
    public bool IsDelayed => columns.ScheduledFor is not null;

    /// <summary>The attempts. For a row that a take has returned, they are those before the take, so a running row has crashed.</summary>
    public MessageTries Tries => IsForbidden ? MessageTries.Forbidden : new(Failures, columns.Crashes + (State == WorkState.Running ? 1 : 0));

    public int Failures => columns.Failures;

    /// <inheritdoc cref="StoredMessage.IsRefused"/>
    public bool IsForbidden => columns.IsRefused;

    /// <summary>Whether the row is a delayed message that has not joined its mailbox yet.</summary>
    public bool IsScheduledMessage => columns is { Kind: WorkKind.Message, State: WorkState.Scheduled };

    /// <summary>The call with its envelope, such as its context; null if it is unreadable, which happens only if the data was edited.</summary>
    public StoredCall? Call => field ??= EnvelopeCodec.Read(BareCall, columns.Envelope);

    /// <summary>The call for operators, who also see a call whose envelope is unreadable.</summary>
    public StoredCall DisplayedCall => Call ?? BareCall;

    /// <inheritdoc cref="StoredCall.Links"/>
    public RowLinks? Links => Call?.Links;

    /// <summary>The number with which the row was sent.</summary>
    /// <remarks>An import by Mesh 1.x may have left a higher number in the envelope.</remarks>
    public long SentAs => Math.Min(Links?.SentAs ?? Seq, Seq);

    /// <summary>Whether Mesh has sent the row for its own purposes.</summary>
    public bool IsSystem => Kind == WorkKind.Cancellation || IsSystemMethod(Method);

    /// <summary>The last failure; null if none is stored.</summary>
    public StoredFailure? Error => field ??= ReadError(columns.Error);

    /// <summary>The failed attempts that <see cref="Failures"/> lacks, because an operator's retry has reset it.</summary>
    public int FailuresBeforeRetry => Math.Max(0, (Error?.AllFailures ?? 0) - Failures);

    /// <inheritdoc cref="StoredCall.ReminderCallName"/>
    public string? ReminderCallName => Call?.ReminderCallName;

    /// <summary>The span that has sent the row; null if it was not recorded.</summary>
    public ActivityContext? SenderSpan => MessageTrace.FindSenderSpan(columns.Envelope);

    private StoredCall BareCall => new(Method, columns.Body)
    {
        Kind = Kind,
        Label = Label,
        Delay = columns.ScheduledFor is { } until ? new(until) : null,
        IsRouted = columns.IsRouted,
    };

    public static WorkRow From(MessageItem item) => new(item.Key, item.Message);

    public static IReadOnlyList<WorkRow> From(IReadOnlyList<MessageItem> items) => [.. items.Select(From)];

    public static IReadOnlyList<WorkRow> From(DurableKey key, IReadOnlyList<StoredMessage> rows) =>
        rows.Count == 0 ? [] : [.. rows.Select(row => new WorkRow(key, row))];

    /// <summary>Returns whether a method is one of Mesh's own, such as the wake of a workflow.</summary>
    public static bool IsSystemMethod(string method) => method.StartsWith('$');

    /// <summary>Returns the value of the column <c>error</c>.</summary>
    public static byte[] WriteError(StoredFailure failure) => JsonSerializer.SerializeToUtf8Bytes(failure, ContractJson.Options);

    /// <summary>Returns the row's envelope with changed links.</summary>
    public byte[]? WriteLinks(Func<RowLinks, RowLinks> change) =>
        MessageTrace.Copy(columns.Envelope, Call is { } call ? EnvelopeCodec.Write(call with { Links = change(call.Links ?? new()) }) : null);

    /// <summary>Returns the state that applications and operators see. A row is queued when its due time has come.</summary>
    public WorkState GetState(DateTimeOffset now) => State switch
    {
        WorkState.Failed or WorkState.Running => State,
        WorkState.Retrying when Due > now => WorkState.Retrying,
        _ => Due > now ? WorkState.Scheduled : WorkState.Queued,
    };

    /// <summary>Returns when the row was sent; null if its ID has no time.</summary>
    public DateTimeOffset? FindSendTime(DateTimeOffset now) =>
        MessageIds.GetUnixMilliseconds(Id, now) is { } time ? DateTimeOffset.FromUnixTimeMilliseconds(time) : null;

    /// <summary>Returns when the row was sent, or when its delay has ended if that is later; null if that is unknown.</summary>
    public DateTimeOffset? FindQueueTime(DateTimeOffset now)
    {
        var (sent, due) = (FindSendTime(now), columns.ScheduledFor > now ? now : columns.ScheduledFor);
        return sent > due ? sent : due ?? sent;
    }

    private static StoredFailure? ReadError(byte[]? json)
    {
        try
        {
            return json is not null && JsonSerializer.Deserialize<StoredFailure>(json, ContractJson.Options) is { Summary: not null } failure
                ? failure
                : null;
        }
        catch (JsonException)
        {
            return null; // the value was edited
        }
    }
}
