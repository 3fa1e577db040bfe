using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using Mesh.Contracts;
using Mesh.Storage;

namespace Mesh.TypedServices;

/// <summary>The call of a message, an event or a reminder, together with what Mesh stores beside its arguments.</summary>
/// <remarks>
/// A stored format. A call with a context or a schedule has the prefix <c>v2:</c> before its method name, and an extra argument:
/// <c>"$mesh":{"context":{…},"schedule":{…}}</c>. Release 1.2 keeps both unchanged, and finds no such method. It therefore never runs the
/// call without its context, and never ends a schedule. Only the code that delivers stored calls reads this format, so a caller cannot
/// forge a context with it.
/// </remarks>
/// <param name="Method">The method's name.</param>
/// <param name="Arguments">The arguments as a JSON object.</param>
internal readonly record struct StoredCall(string Method, byte[] Arguments)
{
    private const string Prefix = "v2:";

    /// <summary>The application's options have limited the depth of the arguments when they were written.</summary>
    private static readonly JsonReaderOptions Reading = new() { MaxDepth = int.MaxValue };

    /// <summary>The context of the call that created this call; null for none.</summary>
    public RequestContext? Context { get; init; }

    /// <summary>The schedule of a recurring reminder, as JSON; null for none.</summary>
    public byte[]? Schedule { get; init; }

    /// <summary>Returns the method's name without the prefix.</summary>
    public static string GetMethod(string storedMethod) =>
        storedMethod.StartsWith(Prefix, StringComparison.Ordinal) ? storedMethod[Prefix.Length..] : storedMethod;

    /// <summary>Reads a call. Returns null if its extra argument is missing or invalid, which takes an edit of the stored data.</summary>
    public static StoredCall? Parse(string storedMethod, byte[] storedArguments)
    {
        if (!storedMethod.StartsWith(Prefix, StringComparison.Ordinal))
        {
            return new(storedMethod, storedArguments);
        }

        try
        {
            var (arguments, extra) = Split(storedArguments);
            if (extra is not { } members)
            {
                return null;
            }

            var context = FindMember(members, "context");
            var call = new StoredCall(GetMethod(storedMethod), arguments)
            {
                Context = context is null ? null : RequestContext.Parse(context),
                Schedule = FindMember(members, "schedule"),
            };
            return context is not null && call.Context is null ? null : call;
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>Returns the method name and the arguments as they are stored.</summary>
    public (string Method, byte[] Arguments) ToStored()
    {
        if (Context is null && Schedule is null)
        {
            return (Method, Arguments);
        }

        byte[] arguments =
        [
            .. "{\"$mesh\":{"u8,
            .. Context is null ? default : "\"context\":"u8,
            .. Context is null ? default : Context.Json,
            .. Context is not null && Schedule is not null ? ","u8 : default,
            .. Schedule is null ? default : "\"schedule\":"u8,
            .. Schedule ?? [],
            .. Arguments.Length > "{}".Length ? "},"u8 : "}"u8,
            .. Arguments.AsSpan(1),
        ];
        return (Prefix + Method, arguments);
    }

    public OutgoingMessage ToMessage(DurableKey to)
    {
        var (method, arguments) = ToStored();
        return new(to, method, arguments);
    }

    private static byte[]? FindMember(JsonElement members, string name) =>
        members.TryGetProperty(name, out var value) ? JsonMarshal.GetRawUtf8Value(value).ToArray() : null;

    /// <summary>Separates the extra argument from the others, which keep their bytes and their order.</summary>
    private static (byte[] Arguments, JsonElement? Extra) Split(ReadOnlySpan<byte> stored)
    {
        var arguments = new ArrayBufferWriter<byte>(stored.Length + 2);
        JsonElement? extra = null;
        var reader = new Utf8JsonReader(stored, Reading);
        reader.Read();
        arguments.Write("{"u8);
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            if (reader.ValueTextEquals("$mesh"u8))
            {
                extra = JsonElement.ParseValue(ref reader);
                continue;
            }

            var start = (int)reader.TokenStartIndex;
            reader.Skip();
            arguments.Write(arguments.WrittenCount > 1 ? ","u8 : default);
            arguments.Write(stored[start..(int)reader.BytesConsumed]);
        }

        arguments.Write("}"u8);
        return (arguments.WrittenSpan.ToArray(), extra);
    }
}
