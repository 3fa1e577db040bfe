using System.Buffers;
using System.Text.Json;
using Mesh.Contracts;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Where the answer to a message goes. The receiver's commit consumes the message and sends the answer, so both happen once.</summary>
/// <remarks>
/// A stored format. The answer is a message with the argument <c>id</c>, and either <c>value</c> or <c>code</c>, <c>message</c> and
/// <c>details</c>.
/// </remarks>
/// <param name="Service">The service that gets the answer.</param>
/// <param name="Key">The key that gets the answer.</param>
/// <param name="Method">The method that gets the answer.</param>
/// <param name="Id">Identifies the question.</param>
/// <param name="MaxBytes">The maximum size of the result. Zero discards the result.</param>
internal sealed record ReplyAddress(string Service, string Key, string Method, string Id, int MaxBytes)
{
    private const int MaxDetailsBytes = 16 * 1024;
    private const int MaxMessageChars = 2_000;

    /// <summary>Reads an address; null if it is invalid.</summary>
    public static ReplyAddress? Parse(byte[] json) =>
        JsonSerializer.Deserialize<ReplyAddress>(json, JsonSerializerOptions.Web) is { Service: not null, Key: not null, Method: not null, Id: not null } read
            ? read
            : null;

    /// <summary>Whether a reply is the service's decision. Any other failure may be transient, so the message is retried.</summary>
    public static bool IsRefusal(in Reply reply) =>
        reply is { Outcome: null, Reason: Reason.Unprocessable or Reason.Forbidden or Reason.Unauthenticated };

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, JsonSerializerOptions.Web);

    /// <summary>Creates the answer for a result or a refusal.</summary>
    public OutgoingMessage CreateAnswer(in Reply reply)
    {
        if (reply.Reason != Reason.None)
        {
            var error = ErrorText.Of(new RequestResult { Outcome = Outcome.Refused, Reason = reply.Reason, Detail = reply.Detail });
            return CreateFailure(error.Code, error.Text, reply.Payload.Span);
        }

        return MaxBytes > 0 && reply.Payload.Length > MaxBytes
            ? CreateFailure("result-too-large", $"The call has taken effect, but its result has {reply.Payload.Length} bytes; the maximum is {MaxBytes}.", default)
            : CreateResult(reply.Payload);
    }

    public OutgoingMessage CreateResult(ReadOnlyMemory<byte> value) => CreateMessage(json =>
    {
        if (MaxBytes > 0 && !value.IsEmpty)
        {
            json.WriteString("value", value.Span); // as text, so that the depth of the value does not matter here
        }
    });

    public OutgoingMessage CreateFailure(string code, string message, ReadOnlySpan<byte> details)
    {
        var keptDetails = details.Length <= MaxDetailsBytes ? details.ToArray() : [];
        return CreateMessage(json =>
        {
            json.WriteString("code", code);
            json.WriteString("message", message.AsSpan(0, Math.Min(message.Length, MaxMessageChars)));
            if (keptDetails.Length > 0)
            {
                json.WriteString("details", keptDetails);
            }
        });
    }

    private OutgoingMessage CreateMessage(Action<Utf8JsonWriter> writeOutcome)
    {
        var body = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(body, new() { Encoder = ContractJson.Options.Encoder }))
        {
            json.WriteStartObject();
            json.WriteString("id", Id);
            writeOutcome(json);
            json.WriteEndObject();
        }

        return new(new(Service, Key), Method, body.WrittenSpan.ToArray());
    }
}
