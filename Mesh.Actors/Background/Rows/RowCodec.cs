using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Json;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Storage.Queries;
using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>Translates between the facts of a <see cref="WorkRow"/> and the columns of <c>mesh_message</c>. A stored format. Pure.</summary>
/// <remarks>
/// <para>
/// The kind follows from the method and the key, and the state from <c>parked</c>, <c>due</c> and <c>tries</c>. <see cref="JobRows"/> and
/// <see cref="PostponedRows"/> have those conditions, because the stores need them in SQL too.
/// </para>
/// <para>
/// The body is <c>{"$error":…,CALL,"$reminder":"…"}</c>. Both additions are optional, and must be in those places.
/// <see cref="MessageCodec"/> has the format of the call, which reminders share.
/// </para>
/// </remarks>
internal static class RowCodec
{
    private static ReadOnlySpan<byte> ErrorStart => "{\"$error\":"u8;

    private static ReadOnlySpan<byte> ReminderStart => "\"$reminder\":"u8;

    private static ReadOnlySpan<byte> Whitespace => " \t\r\n"u8;

    public static WorkRow Decode(MessageItem item) => Decode(item.Key, item.Message, item.Due, item.IsParked);

    public static IReadOnlyList<WorkRow> Decode(IReadOnlyList<MessageItem> items) => [.. items.Select(Decode)];

    /// <summary>Decodes the batch that a key has taken from its mailbox.</summary>
    public static IReadOnlyList<WorkRow> DecodeBatch(DurableKey key, IReadOnlyList<StoredMessage> batch)
    {
        var rows = batch.Count == 0 ? [] : new WorkRow[batch.Count];
        for (var index = 0; index < rows.Length; index++)
        {
            rows[index] = Decode(key, batch[index]);
        }

        return rows;
    }

    /// <summary>Returns the row that a reminder with a delayed message or job was. The row has no number.</summary>
    public static WorkRow DecodeReminder(DurableKey key, StoredReminder reminder) => Decode(
        key, new StoredMessage(Seq: 0, reminder.Method, JsonMarshal.GetRawUtf8Value(reminder.Arguments).ToArray(), Tries: 0) { Id = reminder.Id });

    public static WorkRow Decode(DurableKey key, StoredMessage message, DateTimeOffset? due = null, bool isParked = false)
    {
        var isForWorkers = JobRows.IsForWorkers(key.Key, message.Method);
        var isDeferredJob = message.Method == JobRows.DeferredMethod;
        return new(message)
        {
            Key = key,
            State = ReadState(message, due, isParked, isForWorkers),
            Due = due,
            Tries = message.Tried,
            IsForWorkers = isForWorkers,
            HasGeneratedKey = JobRows.IsGeneratedKey(key.Key),
            IsDeferredJob = isDeferredJob,
            IsJobCancellation = message.Method == JobRows.CancelMethod,
            RunsMethod = isDeferredJob || MessageCodec.GetKind(message.Method) == MessageKind.Call,
        };
    }

    /// <summary>Returns the value of the column <c>tries</c>.</summary>
    public static int Encode(MessageTries tries) => tries.Stored;

    public static JobMove EncodeMove(WorkRow row, DateTimeOffset from, RowUpdate update) =>
        new(row.Key, row.Name, from, Encode(update.Tries), update.Due, update.Body);

    /// <summary>Returns a message with the call and the error of a reminder, and with a <see cref="WorkRow.ReminderCallName"/>.</summary>
    public static OutgoingMessage EncodeReminder(DurableKey key, StoredReminder reminder, string callName, MessageTries tries)
    {
        var body = AddReminderCallName(reminder.Arguments, callName);
        return new(key, reminder.Method, reminder.Error is null ? body : SetError(body, reminder.Error)) { Tries = Encode(tries) };
    }

    public static WorkKind ReadKind(WorkRow row)
    {
        if (row.IsDeferredJob)
        {
            return WorkKind.Job;
        }

        if (!row.RunsMethod)
        {
            return MessageCodec.GetKind(row.Encoded.Method) == MessageKind.Delayed ? WorkKind.Message : WorkKind.Cancellation;
        }

        var isJob = row.Call is { ReplyTo: null, IsFollowUp: false } call && JobKeys.BelongsToJob(row.Key, call.Context)
            && !row.IsSystem && row.ReminderCallName is null && EventMethod.TopicOf(call.Method) is null;
        return isJob ? WorkKind.Job : WorkKind.Message;
    }

    /// <summary>A delayed message and a deferred job have the method's name among their arguments.</summary>
    public static string ReadMethod(WorkRow row) => (row.IsDeferredJob || !row.RunsMethod) && row.Call is { } call
        ? call.Method
        : MessageCodec.GetMethod(row.Encoded.Method);

    public static StoredCall? ReadCall(WorkRow row) => MessageCodec.ReadCall(row.Encoded.Method, RemoveError(row.Encoded.Body));

    public static StoredCall ReadRawCall(WorkRow row) => new(row.Encoded.Method, RemoveError(row.Encoded.Body));

    public static ActivityContext? FindSenderSpan(WorkRow row) => MessageTrace.FindSenderSpan(row.Encoded.Body);

    /// <summary>Returns the arguments with a failure, which replaces an earlier failure.</summary>
    public static byte[] SetError(byte[] arguments, StoredFailure failure)
    {
        ReadOnlySpan<byte> own = RemoveError(arguments);
        if (own.TrimStart(Whitespace) is not [(byte)'{', .. var members])
        {
            return arguments; // only an import can store arguments that are not an object
        }

        var separator = members.TrimStart(Whitespace).StartsWith("}"u8) ? default : ","u8;
        return [.. ErrorStart, .. JsonSerializer.SerializeToUtf8Bytes(failure, ContractJson.Options), .. separator, .. members];
    }

    /// <summary>Returns the failure; null if the message has none.</summary>
    public static StoredFailure? FindError(byte[] arguments)
    {
        try
        {
            var failure = FindErrorEnd(arguments) is { } end
                ? JsonSerializer.Deserialize<StoredFailure>(arguments.AsSpan(ErrorStart.Length..end), ContractJson.Options)
                : null;
            return failure?.Summary is null ? null : failure;
        }
        catch (JsonException)
        {
            return null; // the value was edited
        }
    }

    /// <summary>Returns the arguments as they were sent.</summary>
    public static byte[] RemoveError(byte[] arguments) => FindErrorEnd(arguments) is { } end
        ? [(byte)'{', .. arguments.AsSpan(end).TrimStart(Whitespace).TrimStart((byte)',')]
        : arguments;

    /// <summary>Returns the call name that a message had as a reminder; null for any other message.</summary>
    public static string? FindReminderCallName(ReadOnlySpan<byte> arguments)
    {
        var start = arguments.EndsWith("\"}"u8) ? arguments.LastIndexOf(ReminderStart) : -1;
        if (start < 0)
        {
            return null;
        }

        var value = arguments[(start + ReminderStart.Length)..^1];
        var reader = new Utf8JsonReader(value);
        return value[0] == '"' && reader.Read() && reader.BytesConsumed == value.Length ? reader.GetString() : null;
    }

    private static WorkState ReadState(StoredMessage message, DateTimeOffset? due, bool isParked, bool isForWorkers)
    {
        if (isParked)
        {
            return WorkState.Failed;
        }

        if (due is null)
        {
            return WorkState.Queued;
        }

        if (isForWorkers && message.Tried.UnknownEnds > 0)
        {
            return WorkState.Running;
        }

        return PostponedRows.IsScheduled(message) ? WorkState.Scheduled : WorkState.Retrying;
    }

    private static byte[] AddReminderCallName(JsonElement arguments, string callName) =>
    [
        .. JsonMarshal.GetRawUtf8Value(arguments)[..^1], // without the closing brace
        .. arguments.EnumerateObject().Any() ? ","u8 : default,
        .. ReminderStart,
        .. JsonSerializer.SerializeToUtf8Bytes(callName),
        .. "}"u8,
    ];

    private static int? FindErrorEnd(ReadOnlySpan<byte> arguments)
    {
        if (!arguments.StartsWith(ErrorStart))
        {
            return null;
        }

        var reader = new Utf8JsonReader(arguments[ErrorStart.Length..], MessageCodec.ReaderOptions);
        reader.Read();
        reader.Skip();
        return ErrorStart.Length + (int)reader.BytesConsumed;
    }
}
