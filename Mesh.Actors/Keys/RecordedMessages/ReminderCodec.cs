using System.Buffers;
using System.Text.Json;

namespace Mesh.Keys;

/// <summary>Reads and writes the method and the arguments of a reminder. A stored format. Pure.</summary>
/// <remarks>
/// If the call has an <see cref="EnvelopeCodec">envelope</see>, the method has a prefix, and the arguments are
/// <c>{"$mesh":ENVELOPE,ARGUMENTS}</c>. No parameter can have such a name.
/// </remarks>
internal static class ReminderCodec
{
    private const string Prefix = "v2:";

    /// <summary>Returns the method that the reminder runs.</summary>
    public static string GetMethod(string storedMethod) => HasEnvelope(storedMethod) ? storedMethod[Prefix.Length..] : storedMethod;

    /// <summary>Reads a call. Returns null if its envelope is missing or invalid, which happens only if the data was edited.</summary>
    public static StoredCall? Read(string storedMethod, byte[] storedArguments)
    {
        if (!HasEnvelope(storedMethod))
        {
            return new(storedMethod, storedArguments);
        }

        var (arguments, envelope) = Split(storedArguments);
        return envelope is null ? null : EnvelopeCodec.Read(new(GetMethod(storedMethod), arguments), envelope);
    }

    public static (string Method, byte[] Arguments) Write(in StoredCall call) => EnvelopeCodec.Write(call) is { } envelope
        ? (Prefix + call.Method, [.. "{\"$mesh\":"u8, .. envelope, .. call.Arguments.Length > "{}".Length ? ","u8 : default, .. call.Arguments.AsSpan(1)])
        : (call.Method, call.Arguments);

    private static bool HasEnvelope(string storedMethod) => storedMethod.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>Separates the envelope from the arguments, which keep their bytes and their order.</summary>
    private static (byte[] Arguments, byte[]? Envelope) Split(ReadOnlySpan<byte> stored)
    {
        var arguments = new ArrayBufferWriter<byte>(stored.Length + 2);
        byte[]? envelope = null;
        var reader = new Utf8JsonReader(stored);
        reader.Read();
        arguments.Write("{"u8);
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var (start, isEnvelope) = ((int)reader.TokenStartIndex, reader.ValueTextEquals("$mesh"u8));
            reader.Read();
            var valueStart = (int)reader.TokenStartIndex;
            reader.Skip();
            if (isEnvelope)
            {
                envelope = stored[valueStart..(int)reader.BytesConsumed].ToArray();
                continue;
            }

            arguments.Write(arguments.WrittenCount > 1 ? ","u8 : default);
            arguments.Write(stored[start..(int)reader.BytesConsumed]);
        }

        arguments.Write("}"u8);
        return (arguments.WrittenSpan.ToArray(), envelope);
    }
}
