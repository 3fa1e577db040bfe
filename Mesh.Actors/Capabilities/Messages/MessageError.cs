using System.Text.Json;
using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh.Capabilities;

/// <summary>Stores the last failure of a message as its first argument: <c>"$error":{"summary":…}</c>. A stored format.</summary>
/// <remarks>
/// No parameter has that name, so releases up to 1.6 ignore the argument and run the message. The argument is first, because
/// <c>$trace</c> and <c>$reminder</c> must be last.
/// </remarks>
internal static class MessageError
{
    private static ReadOnlySpan<byte> Start => "{\"$error\":"u8;

    private static ReadOnlySpan<byte> Whitespace => " \t\r\n"u8;

    /// <summary>Returns the arguments with a failure, which replaces an earlier failure.</summary>
    public static byte[] Set(byte[] arguments, StoredFailure failure)
    {
        ReadOnlySpan<byte> own = Remove(arguments);
        if (own.TrimStart(Whitespace) is not [(byte)'{', .. var members])
        {
            return arguments; // only an import can store arguments that are not an object
        }

        var separator = members.TrimStart(Whitespace).StartsWith("}"u8) ? default : ","u8;
        return [.. Start, .. JsonSerializer.SerializeToUtf8Bytes(failure, ContractJson.Options), .. separator, .. members];
    }

    /// <summary>Returns the failure; null if the message has none.</summary>
    public static StoredFailure? Find(byte[] arguments)
    {
        try
        {
            var failure = FindEnd(arguments) is { } end
                ? JsonSerializer.Deserialize<StoredFailure>(arguments.AsSpan(Start.Length..end), ContractJson.Options)
                : null;
            return failure?.Summary is null ? null : failure;
        }
        catch (JsonException)
        {
            return null; // the value was edited
        }
    }

    /// <summary>Returns the arguments as they were sent.</summary>
    public static byte[] Remove(byte[] arguments) => FindEnd(arguments) is { } end
        ? [(byte)'{', .. arguments.AsSpan(end).TrimStart(Whitespace).TrimStart((byte)',')]
        : arguments;

    private static int? FindEnd(ReadOnlySpan<byte> arguments)
    {
        if (!arguments.StartsWith(Start))
        {
            return null;
        }

        var reader = new Utf8JsonReader(arguments[Start.Length..], new JsonReaderOptions { MaxDepth = int.MaxValue });
        reader.Read();
        reader.Skip();
        return Start.Length + (int)reader.BytesConsumed;
    }
}
