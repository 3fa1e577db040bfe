using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Mesh.Contracts;
using Mesh.Identity;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Storage.Migration;

namespace Mesh.Administration;

/// <summary>
/// What a store holds, as lines of JSON: first the keys, then the messages that have not taken effect, then the entries of
/// collections, then the IDs of the inbox, and a last line that counts them.
/// </summary>
/// <remarks>
/// A stored format, which later versions must read:
/// <code>
/// {"service":"account","key":"anna","version":7,"shape":0,"state":{"cents":90},"reminders":{…},"wake":"2026-12-24T18:00:00Z"}
/// {"service":"account","key":"ben","method":"deposit","arguments":{"cents":10},"kind":"message","state":"failed","failures":20,"id":"5bd3…"}
/// {"service":"account","key":"anna","collection":"ledger","entry":"0000000000000000001","value":{"cents":90}}
/// {"inboxId":"0c1f…","expires":"2026-12-31T18:00:00Z","repeats":0,"methods":"deposit @anonymous"}
/// {"keys":1,"messages":1,"entries":1,"inboxIds":1}
/// </code>
/// <c>answers</c> has what other services have answered to a message that has failed, or to reminders: they get the same answers the next time.
/// State, reminders and arguments stay as they are stored, but for blanks between values. Members without a value are left out.
/// The import computes <c>wake</c> from the reminders: an operator may have edited them. A message without <c>kind</c> has the format of an
/// earlier version, which <see cref="ExportConversion"/> converts.
/// </remarks>
internal static class StateLine
{
    private static readonly JsonWriterOptions Writing = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, SkipValidation = true };

    /// <summary>Writes an item.</summary>
    public static string Of(StoredItem item) => Write(json =>
    {
        if (item is InboxIdItem inbox)
        {
            WriteInboxId(json, inbox);
            return;
        }

        json.WriteString("service", item.Key.Service);
        json.WriteString("key", item.Key.Key);
        if (item is KeyItem { Stored: var stored })
        {
            json.WriteNumber("version", stored.Version);
            json.WriteNumber("shape", stored.Shape);
            WriteRaw(json, "state", stored.State);
            WriteRaw(json, "reminders", stored.Reminders);
            WriteTime(json, "wake", stored.Wake);
        }
        else if (item is EntryItem entry)
        {
            json.WriteString("collection", entry.Collection);
            json.WriteString("entry", entry.Entry.Key);
            WriteRaw(json, "value", entry.Entry.Value);
        }
        else if (item is MessageItem message)
        {
            WriteMessage(json, message.Message);
        }

        WriteRaw(json, "answers", item.Answers);
    });

    /// <summary>Writes the last line.</summary>
    /// <remarks>Without entries, the export stays readable for releases that have no collections.</remarks>
    public static string End(ItemCounts counts) => Write(json =>
    {
        json.WriteNumber("keys", counts.Keys);
        json.WriteNumber("messages", counts.Messages);
        if (counts.Entries > 0)
        {
            json.WriteNumber("entries", counts.Entries);
        }

        if (counts.InboxIds > 0)
        {
            json.WriteNumber("inboxIds", counts.InboxIds);
        }
    });

    /// <summary>Reads a line.</summary>
    /// <returns>The item; or null and the counts of the last line. A message of an earlier version is a <see cref="LegacyItem"/>.</returns>
    /// <exception cref="FormatException">It is none of these lines; the message says why, to follow the words "the line".</exception>
    public static (StoredItem? Item, ItemCounts Counts) Read(string line)
    {
        try
        {
            using var document = JsonDocument.Parse(line, StoredJson.Deep);
            var members = new LineMembers(document.RootElement);
            (StoredItem?, ItemCounts) read = members.Has("keys")
                ? (null, new(members.Number("keys"), members.Number("messages"), members.Number("entries"), members.Number("inboxIds")))
                : (ItemOf(members), default);
            members.End();
            return read;
        }
        catch (JsonException fault)
        {
            throw new FormatException($"is not valid JSON: {fault.Message.Split(" LineNumber:")[0]}", fault);
        }
        catch (InvalidOperationException fault)
        {
            throw new FormatException("has a string with an unpaired surrogate character.", fault);
        }
    }

    private static StoredItem ItemOf(LineMembers members)
    {
        if (members.Id("inboxId") is { } inboxId)
        {
            return ReadInboxId(inboxId, members);
        }

        var key = new DurableKey(members.Text("service"), members.Text("key"));
        if (key.Validate() is { } fault)
        {
            throw new FormatException($"has a key that cannot be stored: {fault}");
        }

        if (!NameRules.IsService(key.Service))
        {
            throw new FormatException(
                "has an invalid \"service\". A service name has 1 to 63 lowercase letters, digits and hyphens, and begins with a letter.");
        }

        if (RequestKey.FaultOf(key.Key) is { } error)
        {
            throw new FormatException($"has a \"key\" that no request can reach: {error}");
        }

        if (members.Has("collection"))
        {
            return ReadEntry(key, members);
        }

        if (!members.Has("method"))
        {
            return new KeyItem(key, StateOf(members)) { Answers = members.Raw("answers") };
        }

        var (method, arguments) = (ValidateMethod(members.Text("method")), members.Raw("arguments") ?? "{}"u8.ToArray());
        if (members.Has("kind"))
        {
            return new MessageItem(key, ReadMessage(method, arguments, members)) { Answers = members.Raw("answers") };
        }

        var legacy = new LegacyRow(key, method, arguments)
        {
            Id = members.Id("id"),
            Tries = (int)members.Number("tries", short.MaxValue),
            Due = members.Time("due"),
            IsParked = members.Flag("parked"),
        };
        return new LegacyItem(legacy) { Answers = members.Raw("answers") };
    }

    /// <summary>A lease is left out, because no node of the importing cluster holds the row.</summary>
    private static void WriteMessage(Utf8JsonWriter json, StoredMessage row)
    {
        json.WriteString("method", row.Method);
        WriteRaw(json, "arguments", row.Body);
        json.WriteString("kind", RowSql.ToText(row.Kind));
        json.WriteString("state", RowSql.ToText(row.State));
        if (row.Label is { } name)
        {
            json.WriteString("name", name);
        }

        WriteTime(json, "scheduledFor", row.ScheduledFor);
        WriteTime(json, "due", row.Due);
        WriteCount(json, "failures", row.Failures);
        WriteCount(json, "crashes", row.Crashes);
        WriteRaw(json, "refused", row.IsRefused ? "true"u8.ToArray() : null);
        WriteRaw(json, "routed", row.IsRouted ? "true"u8.ToArray() : null);
        WriteRaw(json, "error", row.Error);
        WriteRaw(json, "envelope", row.Envelope);
        if (row.Id is { } id)
        {
            json.WriteString("id", id);
        }
    }

    private static StoredMessage ReadMessage(string method, byte[] arguments, LineMembers members)
    {
        var state = members.Choice<WorkState>("state");
        var row = new StoredMessage(0, method, arguments)
        {
            Id = members.Id("id"),
            Kind = members.Choice<WorkKind>("kind"),
            State = state == WorkState.Running ? WorkState.Queued : state,
            Label = members.Has("name") ? members.Text("name") : null,
            ScheduledFor = members.Time("scheduledFor"),
            Due = members.Time("due"),
            Failures = (int)members.Number("failures", int.MaxValue),
            Crashes = (int)members.Number("crashes", int.MaxValue),
            IsRefused = members.Flag("refused"),
            IsRouted = members.Flag("routed"),
            Error = members.Raw("error"),
            Envelope = members.Raw("envelope"),
        };

        // Nothing would ever take such a row, or it would be taken although it has failed.
        return row switch
        {
            { State: WorkState.Scheduled or WorkState.Retrying, Due: null } =>
                throw new FormatException("has no \"due\"; a scheduled or retrying row needs a time such as 2026-12-24T18:00:00Z."),
            { State: WorkState.Failed, Due: not null } => throw new FormatException("has a \"due\", which a failed row cannot have."),
            { State: not WorkState.Failed, IsRefused: true } => throw new FormatException("has \"refused\", which only a failed row can have."),
            { Kind: WorkKind.Cancellation, State: not (WorkState.New or WorkState.Failed) } =>
                throw new FormatException("has an invalid \"state\"; a cancellation must be new or failed."),
            _ => row,
        };
    }

    private static InboxIdItem ReadInboxId(Guid id, LineMembers members)
    {
        var expires = members.Time("expires") ?? throw new FormatException("has no \"expires\"; it must be a time such as 2026-12-24T18:00:00Z.");
        return new(id, new(expires, members.Number("repeats"), members.Has("methods") ? members.Text("methods") : null));
    }

    private static void WriteInboxId(Utf8JsonWriter json, InboxIdItem item)
    {
        json.WriteString("inboxId", item.Id);
        json.WriteString("expires", item.Row.Expires);
        json.WriteNumber("repeats", item.Row.Repeats);
        if (item.Row.Methods is { } methods)
        {
            json.WriteString("methods", methods);
        }
    }

    private static EntryItem ReadEntry(DurableKey key, LineMembers members)
    {
        var (collection, entry) = (members.Text("collection"), members.Text("entry"));
        var value = members.Raw("value") ?? throw new FormatException("has a missing or invalid \"value\"; it must be JSON other than null.");
        if (!NameSyntax.IsValid(collection))
        {
            throw new FormatException($"has an invalid \"collection\"; it must be {NameSyntax.Description}.");
        }

        if (EntryKeys.Validate(entry) is { } error)
        {
            throw new FormatException($"has an invalid \"entry\": {error}.");
        }

        return value.Length <= CollectionChanges.MaxValueBytes
            ? new(key, collection, new(entry, value))
            : throw new FormatException($"has a \"value\" of {value.Length} bytes; the maximum is {CollectionChanges.MaxValueBytes}.");
    }

    private static StoredState StateOf(LineMembers members)
    {
        var (state, reminders) = (members.Raw("state"), members.Raw("reminders"));
        members.Time("wake");
        try
        {
            var parsed = ReminderColumn.Parse(reminders);
            foreach (var reminder in parsed.Reminders.All.Values)
            {
                ValidateMethod(reminder.Method);
            }

            return new(members.Number("version"), (int)members.Number("shape", int.MaxValue), state, reminders, parsed.Wake);
        }
        catch (JsonException fault)
        {
            throw new FormatException($"has invalid reminders. They must be as \"state export\" writes them: {fault.Message}", fault);
        }
    }

    /// <summary>A call with such a name would wait forever for a version of the service that has the method.</summary>
    private static string ValidateMethod(string method)
    {
        if (string.IsNullOrWhiteSpace(method) || method.Any(char.IsControl) || Encoding.UTF8.GetByteCount(method) > byte.MaxValue)
        {
            throw new FormatException("has an invalid \"method\". A method name has 1 to 255 bytes of UTF-8, and no control characters.");
        }

        return method;
    }

    private static string Write(Action<Utf8JsonWriter> members)
    {
        var line = new ArrayBufferWriter<byte>(512);
        using (var json = new Utf8JsonWriter(line, Writing))
        {
            json.WriteStartObject();
            members(json);
            json.WriteEndObject();
        }

        return Encoding.UTF8.GetString(line.WrittenSpan);
    }

    private static void WriteRaw(Utf8JsonWriter json, string name, byte[]? value)
    {
        if (value is not null)
        {
            json.WritePropertyName(name);
            json.WriteRawValue(StoredJson.OneLine(value), skipInputValidation: true);
        }
    }

    private static void WriteCount(Utf8JsonWriter json, string name, int count)
    {
        if (count > 0)
        {
            json.WriteNumber(name, count);
        }
    }

    private static void WriteTime(Utf8JsonWriter json, string name, DateTimeOffset? time)
    {
        if (time is { } given)
        {
            json.WriteString(name, given);
        }
    }
}
