using System.Buffers;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using Mesh.Contracts;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>Reads and writes the method and the arguments of a message or a reminder. A stored format. Pure.</summary>
/// <remarks>
/// <para>
/// The method has a prefix for each feature that a node must not ignore. A release without that feature finds no such method, and lets the
/// call wait. Only the code that delivers stored calls reads this format, so a caller cannot forge a context with it.
/// </para>
/// <para>
/// The arguments are <c>{"$mesh":{…},ARGUMENTS}</c>. No parameter can have such a name. The span that <see cref="MessageTrace"/> appends
/// must be last.
/// </para>
/// </remarks>
internal static class MessageCodec
{
    /// <summary>Begins the name of a reminder that holds a delayed message.</summary>
    public const string DelayedReminderPrefix = DelayPrefix;

    /// <summary>Begins the method of a message that a stopping node has stored for a route.</summary>
    public const string RoutedPrefix = ExtendedPrefix + "route:";

    /// <summary>The call has the argument <c>$mesh</c>.</summary>
    private const string ExtendedPrefix = "v2:";

    /// <summary>The sender waits for an answer.</summary>
    private const string AskPrefix = ExtendedPrefix + "ask:";

    // These follow one of the prefixes above. If the message has a name, its hash is next, so the store can find the messages of one name.
    private const string DelayPrefix = "$defer:";
    private const string CancelPrefix = Deferral.CancelMethod + ":";

    /// <summary>Has no depth limit. The application's options limited the depth when the arguments were written.</summary>
    public static JsonReaderOptions ReaderOptions { get; } = new() { MaxDepth = int.MaxValue };

    /// <summary>Returns each name under which an immediate call of a method can be stored.</summary>
    public static string[] GetStoredNames(string method) => [method, ExtendedPrefix + method, AskPrefix + method, RoutedPrefix + method];

    /// <summary>Returns the name under which a call with the argument <c>$mesh</c> is stored, unless its sender waits.</summary>
    public static string GetExtendedName(string method) => ExtendedPrefix + method;

    /// <summary>Returns the stored methods of all messages that set or cancel the delayed message with a name.</summary>
    public static string[] GetDeferralMethods(string name) =>
        [.. GetStoredNames(DelayPrefix + Hash(name)), .. GetStoredNames(CancelPrefix + Hash(name))];

    /// <summary>Returns each text with which the stored method of a delayed message or a cancellation can begin.</summary>
    public static string[] GetDeferralPrefixes() => [.. GetStoredNames(DelayPrefix), .. GetStoredNames(CancelPrefix)];

    public static MessageKind GetKind(string storedMethod)
    {
        var method = storedMethod.AsSpan(GetPrefixLength(storedMethod));
        if (method.StartsWith(DelayPrefix))
        {
            return MessageKind.Delayed;
        }

        return method.StartsWith(CancelPrefix) ? MessageKind.Cancellation : MessageKind.Call;
    }

    /// <summary>Returns the method that a delivery runs. For a delayed message or a cancellation, no service has that method.</summary>
    public static string GetMethod(string storedMethod) => storedMethod[GetPrefixLength(storedMethod)..];

    /// <summary>Returns the method that the sender has named. A delayed message has that name in its arguments.</summary>
    public static string ReadSentMethod(OutgoingMessage message) =>
        GetKind(message.Method) != MessageKind.Call && ReadCall(message.Method, message.Body) is { } call
            ? call.Method
            : GetMethod(message.Method);

    /// <summary>Returns whether a method is one of Mesh's own, such as the wake of a workflow.</summary>
    public static bool IsSystemMethod(string method) => method.StartsWith('$');

    /// <summary>
    /// Reads a call. Returns null if its extra argument is missing or invalid, which happens only if the data was edited.
    /// </summary>
    public static StoredCall? ReadCall(string storedMethod, byte[] storedArguments)
    {
        if (!storedMethod.StartsWith(ExtendedPrefix, StringComparison.Ordinal))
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
            var asks = storedMethod.StartsWith(AskPrefix, StringComparison.Ordinal);
            var call = new StoredCall(method, arguments)
            {
                Context = context is null ? null : RequestContext.Parse(context),
                Schedule = FindMember(members, "schedule"),
                ReplyTo = asks && FindMember(members, "replyTo") is { } address ? ReplyAddress.Parse(address) : null,
                Checks = members.TryGetProperty("checks", out var checks) ? PassedChecks.Parse(checks) : null,
                DueTime = members.TryGetProperty("due", out var due) && due.TryGetDateTimeOffset(out var dueTime) ? dueTime : null,
                DelayName = members.TryGetProperty("name", out var name) ? name.GetString() : null,
                IsFollowUp = members.TryGetProperty("followUp", out _),
                IsRouted = storedMethod.StartsWith(RoutedPrefix, StringComparison.Ordinal),
            };
            if (GetKind(storedMethod) is MessageKind.Delayed or MessageKind.Cancellation)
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
    public static (string Method, byte[] Arguments) WriteCall(in StoredCall call)
    {
        if (call is { Context: null, Schedule: null, ReplyTo: null, Checks: null, Deferral: null, DueTime: null, IsFollowUp: false, IsRouted: false })
        {
            return (call.Method, call.Arguments);
        }

        var stored = new ArrayBufferWriter<byte>(call.Arguments.Length + 256);
        stored.Write("{\"$mesh\":{"u8);
        var start = stored.WrittenCount;
        WriteMember("\"context\":"u8, call.Context is null ? default : call.Context.Json);
        WriteMember("\"schedule\":"u8, call.Schedule);
        WriteMember("\"replyTo\":"u8, call.ReplyTo?.ToJson());
        WriteMember("\"checks\":"u8, call.Checks?.ToJson());
        WriteMember("\"defer\":"u8, call.Deferral?.ToJson());
        WriteMember("\"due\":"u8, call.DueTime is { } due ? JsonSerializer.SerializeToUtf8Bytes(due) : null);
        WriteMember("\"name\":"u8, call.DelayName is { } name ? JsonSerializer.SerializeToUtf8Bytes(name) : null);
        WriteMember("\"followUp\":"u8, call.IsFollowUp ? "true"u8 : default);
        stored.Write(call.Arguments.Length > "{}".Length ? "},"u8 : "}"u8);
        stored.Write(call.Arguments.AsSpan(1));
        var method = call.Deferral is { } deferral ? GetStoredMethod(deferral) : call.Method;
        var prefix = call switch
        {
            { ReplyTo: not null } => AskPrefix,
            { IsRouted: true } => RoutedPrefix,
            _ => ExtendedPrefix,
        };
        return (prefix + method, stored.WrittenSpan.ToArray());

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

    private static int GetPrefixLength(string storedMethod)
    {
        if (storedMethod.StartsWith(AskPrefix, StringComparison.Ordinal))
        {
            return AskPrefix.Length;
        }

        if (storedMethod.StartsWith(RoutedPrefix, StringComparison.Ordinal))
        {
            return RoutedPrefix.Length;
        }

        return storedMethod.StartsWith(ExtendedPrefix, StringComparison.Ordinal) ? ExtendedPrefix.Length : 0;
    }

    private static string GetStoredMethod(Deferral deferral) =>
        (deferral.IsCancellation ? CancelPrefix : DelayPrefix) + (deferral.Name is null ? deferral.Method : Hash(deferral.Name));

    private static string Hash(string name) => Convert.ToHexStringLower(XxHash64.Hash(Encoding.UTF8.GetBytes(name)));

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

/// <summary>What the prefix of a stored method says about its call.</summary>
internal enum MessageKind
{
    /// <summary>Runs a method. Events, and delayed messages that have become due, have this kind too.</summary>
    Call,

    /// <summary>Sets the reminder that holds a call until it is due. A job waits in its row instead.</summary>
    Delayed,

    /// <summary>Removes a delayed message.</summary>
    Cancellation,
}
