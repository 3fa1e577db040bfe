using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using Mesh.Contracts;
using Mesh.Storage;

namespace Mesh.Capabilities;

/// <summary>The call of a message, an event or a reminder, together with what Mesh stores beside its arguments.</summary>
/// <remarks>
/// A stored format. A call with a context or a schedule has the prefix <c>v2:</c> before its method name, and an extra argument:
/// <c>"$mesh":{"context":{…},"schedule":{…}}</c>. Release 1.2 keeps both unchanged, and finds no such method. It therefore never runs the
/// call without its context, and never ends a schedule. Only the code that delivers stored calls reads this format, so a caller cannot
/// forge a context with it. A message that asks for an answer also has the prefix <c>ask:</c> and the member <c>replyTo</c>, so it
/// waits on any node that would not answer. A message from outside a key has the member <c>checks</c>.
/// </remarks>
/// <param name="Method">The method's name.</param>
/// <param name="Arguments">The arguments as a JSON object.</param>
internal readonly record struct StoredCall(string Method, byte[] Arguments)
{
    /// <summary>The maximum JSON depth of arguments in a reminder. A key's reminders can have 64 levels, and use two themselves.</summary>
    public const int MaxReminderDepth = 62;

    private const string Prefix = "v2:";
    private const string AskPrefix = "ask:";

    /// <summary>
    /// Reader options without a depth limit. The application's options limited the depth when the arguments were written.
    /// </summary>
    private static readonly JsonReaderOptions ReaderOptions = new() { MaxDepth = int.MaxValue };

    /// <summary>The context of the call that created this call; null for none.</summary>
    public RequestContext? Context { get; init; }

    /// <summary>The schedule of a recurring reminder, as JSON; null for none.</summary>
    public byte[]? Schedule { get; init; }

    /// <summary>Where the answer to a message goes; null if the sender expects none.</summary>
    public ReplyAddress? ReplyTo { get; init; }

    /// <summary>
    /// The checks that a message from outside a key has passed. Null for a key's own messages, which the key's node has checked, and for
    /// those of earlier releases.
    /// </summary>
    public PassedChecks? Checks { get; init; }

    /// <summary>Null unless the call is a delayed message, or the cancellation of a delayed message.</summary>
    public Deferral? Deferral { get; init; }

    /// <summary>The time for which a delayed message was due, after it has returned to the mailbox; otherwise null.</summary>
    public DateTimeOffset? DueTime { get; init; }

    /// <summary>Returns each name under which a call of a method can be stored.</summary>
    public static string[] GetStoredNames(string method) => [method, Prefix + method, Prefix + AskPrefix + method];

    /// <summary>Returns the method's name without the prefix.</summary>
    public static string GetMethod(string storedMethod) =>
        storedMethod.StartsWith(Prefix, StringComparison.Ordinal) ? storedMethod[Prefix.Length..] : storedMethod;

    /// <summary>Returns the method's name without any prefix.</summary>
    public static string GetCalledMethod(string storedMethod) =>
        GetMethod(storedMethod) is var method && method.StartsWith(AskPrefix, StringComparison.Ordinal) ? method[AskPrefix.Length..] : method;

    /// <summary>
    /// Reads a call. Returns null if its extra argument is missing or invalid, which happens only if the data was edited.
    /// </summary>
    public static StoredCall? Parse(string storedMethod, byte[] storedArguments)
    {
        storedArguments = MessageError.Remove(storedArguments);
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

            var (method, context) = (GetMethod(storedMethod), FindMember(members, "context"));
            var asks = method.StartsWith(AskPrefix, StringComparison.Ordinal);
            var call = new StoredCall(asks ? method[AskPrefix.Length..] : method, arguments)
            {
                Context = context is null ? null : RequestContext.Parse(context),
                Schedule = FindMember(members, "schedule"),
                ReplyTo = asks && FindMember(members, "replyTo") is { } address ? ReplyAddress.Parse(address) : null,
                Checks = members.TryGetProperty("checks", out var checks) ? PassedChecks.Parse(checks) : null,
                DueTime = members.TryGetProperty("due", out var due) && due.TryGetDateTimeOffset(out var dueTime) ? dueTime : null,
            };
            if (Deferral.IsStoredMethod(method))
            {
                if (FindMember(members, "defer") is not { } json || Deferral.Parse(json) is not { } deferral)
                {
                    return null;
                }

                call = call with { Method = deferral.Method, Deferral = deferral };
            }

            return (context is not null && call.Context is null) || (asks && call.ReplyTo is null) ? null : call;
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>Returns the method name and the arguments as they are stored.</summary>
    public (string Method, byte[] Arguments) ToStored()
    {
        if (Context is null && Schedule is null && ReplyTo is null && Checks is null && Deferral is null && DueTime is null)
        {
            return (Method, Arguments);
        }

        var stored = new ArrayBufferWriter<byte>(Arguments.Length + 256);
        stored.Write("{\"$mesh\":{"u8);
        var start = stored.WrittenCount;
        WriteMember("\"context\":"u8, Context is null ? default : Context.Json);
        WriteMember("\"schedule\":"u8, Schedule);
        WriteMember("\"replyTo\":"u8, ReplyTo?.ToJson());
        WriteMember("\"checks\":"u8, Checks?.ToJson());
        WriteMember("\"defer\":"u8, Deferral?.ToJson());
        WriteMember("\"due\":"u8, DueTime is { } due ? JsonSerializer.SerializeToUtf8Bytes(due) : null);
        stored.Write(Arguments.Length > "{}".Length ? "},"u8 : "}"u8);
        stored.Write(Arguments.AsSpan(1));
        return (Prefix + (ReplyTo is null ? "" : AskPrefix) + (Deferral?.StoredMethod ?? Method), stored.WrittenSpan.ToArray());

        void WriteMember(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
        {
            if (!value.IsEmpty)
            {
                stored.Write(stored.WrittenCount > start ? ","u8 : default);
                stored.Write(name);
                stored.Write(value);
            }
        }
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
        var reader = new Utf8JsonReader(stored, ReaderOptions);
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
