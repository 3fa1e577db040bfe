using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Mesh.TypedServices;

/// <summary>The arguments of what is sent to the key of a topic, and from there to pages and subscribers: a JSON object.</summary>
internal readonly record struct TopicMessage
{
    /// <summary>To a topic's key, with <see cref="Value"/>.</summary>
    public const string Publish = "publish";

    /// <summary>To a page, with what subscribers get: <see cref="Key"/>, <see cref="Number"/>, <see cref="Value"/>.</summary>
    public const string Forward = "forward";

    /// <summary>With <see cref="Service"/> and <see cref="Key"/>.</summary>
    public const string Subscribe = "subscribe";

    /// <inheritdoc cref="Subscribe"/>
    public const string Unsubscribe = "unsubscribe";

    /// <summary>Asks for the page of events after <see cref="Number"/>, and waits for one that has events.</summary>
    public const string Listen = "listen";

    /// <summary>The same without a wait; without <see cref="Number"/> it asks for the number of the last event.</summary>
    public const string Replay = "replay";

    private static readonly JsonWriterOptions Writing = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>The application's options have judged an event's depth, when it was written.</summary>
    private static readonly JsonReaderOptions Reading = new() { MaxDepth = int.MaxValue };

    /// <summary>The subscriber's service.</summary>
    public string? Service { get; init; }

    /// <summary>The subscriber's key; in an event, that of the topic.</summary>
    public string? Key { get; init; }

    /// <summary>The number of an event.</summary>
    public long? Number { get; init; }

    /// <summary>When the topic key was created, which tells its lifetimes apart; 0 if the sender does not know it.</summary>
    public long Since { get; init; }

    /// <summary>An event as JSON. The member <c>restricted</c> stores the mark of a <see cref="RestrictedEvent"/>.</summary>
    public ReadOnlyMemory<byte> Value { get; init; }

    /// <summary>Reads a message, whose members may come in any order; null if it is none.</summary>
    public static TopicMessage? Read(ReadOnlyMemory<byte> json)
    {
        try
        {
            var reader = new Utf8JsonReader(json.Span, Reading);
            if (!reader.Read() || reader.TokenType != JsonTokenType.StartObject)
            {
                return null;
            }

            var message = default(TopicMessage);
            var policies = ReadOnlySpan<byte>.Empty;
            while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
            {
                var name = reader;
                reader.Read();
                var start = (int)reader.TokenStartIndex;
                message = name.ValueTextEquals("service"u8) ? message with { Service = reader.GetString() }
                    : name.ValueTextEquals("key"u8) ? message with { Key = reader.GetString() }
                    : name.ValueTextEquals("number"u8) ? message with { Number = reader.GetInt64() }
                    : name.ValueTextEquals("since"u8) ? message with { Since = reader.GetInt64() }
                    : message;
                policies = name.ValueTextEquals("restricted"u8) ? reader.ValueSpan : policies;
                reader.Skip();
                message = name.ValueTextEquals("value"u8) ? message with { Value = json[start..(int)reader.BytesConsumed] } : message;
            }

            return policies.IsEmpty || message.Value.IsEmpty ? message : message with { Value = RestrictedEvent.Mark(policies, message.Value.Span) };
        }
        catch (Exception fault) when (fault is JsonException or InvalidOperationException or FormatException)
        {
            return null;
        }
    }

    public byte[] ToJson()
    {
        var buffer = new ArrayBufferWriter<byte>(Value.Length + 256);
        using (var writer = new Utf8JsonWriter(buffer, Writing))
        {
            writer.WriteStartObject();
            if (Service is not null)
            {
                writer.WriteString("service"u8, Service);
            }

            if (Key is not null)
            {
                writer.WriteString("key"u8, Key);
            }

            if (Number is { } number)
            {
                writer.WriteNumber("number"u8, number);
            }

            if (Since != 0)
            {
                writer.WriteNumber("since"u8, Since);
            }

            var (policies, value) = RestrictedEvent.Split(Value);
            if (!policies.IsEmpty)
            {
                writer.WriteString("restricted"u8, policies.Span);
            }

            if (!Value.IsEmpty)
            {
                writer.WritePropertyName("value"u8);
                writer.WriteRawValue(value.Span, skipInputValidation: true);
            }

            writer.WriteEndObject();
        }

        return buffer.WrittenSpan.ToArray();
    }
}
