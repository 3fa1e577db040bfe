using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using Mesh.Contracts;

namespace Mesh.Keys;

/// <summary>Reads and writes the envelope of a call: a JSON object with all that has no column of its own. A stored format. Pure.</summary>
/// <remarks>Only Mesh writes the envelope, so a caller cannot forge a context. <see cref="MessageTrace"/> appends its members last.</remarks>
internal static class EnvelopeCodec
{
    /// <summary>Has no depth limit. The application's options limited the depth when the context was written.</summary>
    private static readonly JsonDocumentOptions ReaderOptions = new() { MaxDepth = int.MaxValue };

    /// <summary>Returns null if the envelope has no member.</summary>
    public static byte[]? Write(in StoredCall call)
    {
        // The stores round the time, and an application may compare its due time with the time that it has passed.
        var exactDue = call.Delay?.Until == call.Delay?.Stored ? null : call.Delay?.Until;
        if (exactDue is null && call is { Context: null, Schedule: null, ReplyTo: null, Checks: null, Links: null, ReminderCallName: null })
        {
            return null;
        }

        var json = new ArrayBufferWriter<byte>(256);
        json.Write("{"u8);
        WriteRaw("\"context\":"u8, call.Context is null ? default : call.Context.Json);
        WriteRaw("\"schedule\":"u8, call.Schedule);
        WriteRaw("\"replyTo\":"u8, call.ReplyTo?.ToJson());
        WriteRaw("\"checks\":"u8, call.Checks?.ToJson());
        WriteValue("\"due\":"u8, exactDue);
        WriteValue("\"reminder\":"u8, call.ReminderCallName);
        if (call.Links is { } links)
        {
            WriteValue("\"parent\":"u8, links.Parent);
            WriteRaw("\"own\":"u8, links.IsOwn ? "true"u8 : default);
            WriteRaw("\"replaced\":"u8, links.HasReplaced ? "true"u8 : default);
            WriteValue("\"sentAs\":"u8, links.SentAs);
            WriteValue("\"deletedIn\":"u8, links.DeletedIn);
            WriteValue("\"keeps\":"u8, links.Keeps);
            WriteValue("\"cancels\":"u8, links.Cancels);
        }

        json.Write("}"u8);
        return json.WrittenCount > "{}".Length ? json.WrittenSpan.ToArray() : null;

        void WriteValue<T>(ReadOnlySpan<byte> name, T? value) => WriteRaw(name, value is null ? null : JsonSerializer.SerializeToUtf8Bytes(value));

        void WriteRaw(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
        {
            if (!value.IsEmpty)
            {
                json.Write(json.WrittenCount > 1 ? ","u8 : default);
                json.Write(name);
                json.Write(value);
            }
        }
    }

    /// <summary>Adds the members of an envelope to a call. Returns null if the envelope is invalid, which happens only if it was edited.</summary>
    public static StoredCall? Read(StoredCall call, byte[]? envelope)
    {
        if (envelope is null)
        {
            return call;
        }

        try
        {
            using var document = JsonDocument.Parse(envelope, ReaderOptions);
            StoredCall? read = call;
            foreach (var member in document.RootElement.EnumerateObject())
            {
                read = read is { } known ? Add(known, member.Name, member.Value) : null;
            }

            return read;
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException or FormatException)
        {
            return null;
        }
    }

    private static StoredCall? Add(in StoredCall call, string name, JsonElement value) => name switch
    {
        "context" => RequestContext.Parse(GetBytes(value)) is { } context ? call with { Context = context } : null,
        "schedule" => call with { Schedule = GetBytes(value) },
        "replyTo" => ReplyAddress.Parse(GetBytes(value)) is { } address ? call with { ReplyTo = address } : null,
        "checks" => call with { Checks = PassedChecks.Parse(value) },
        "due" => call with { Delay = new(value.GetDateTimeOffset()) },
        "reminder" => call with { ReminderCallName = value.GetString() },
        "parent" => call with { Links = GetLinks(call) with { Parent = value.Deserialize<ParentRow>() } },
        "own" => call with { Links = GetLinks(call) with { IsOwn = value.GetBoolean() } },
        "replaced" => call with { Links = GetLinks(call) with { HasReplaced = value.GetBoolean() } },
        "sentAs" => call with { Links = GetLinks(call) with { SentAs = value.GetInt64() } },
        "deletedIn" => call with { Links = GetLinks(call) with { DeletedIn = value.GetInt64() } },
        "keeps" => call with { Links = GetLinks(call) with { Keeps = value.Deserialize<Guid[]>() } },
        "cancels" => call with { Links = GetLinks(call) with { Cancels = value.GetGuid() } },
        _ => call,
    };

    private static RowLinks GetLinks(in StoredCall call) => call.Links ?? new();

    private static byte[] GetBytes(JsonElement value) => JsonMarshal.GetRawUtf8Value(value).ToArray();
}
