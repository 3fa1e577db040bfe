using System.Diagnostics;
using System.Text;
using Mesh.Storage;

namespace Mesh.TypedServices;

/// <summary>
/// The span that has sent a message, as the last of its arguments: <c>"$trace":"00-…-01"</c>, a W3C traceparent. No parameter has such a
/// name, and builds that don't know it ignore it.
/// </summary>
internal static class MessageTrace
{
    private const int ParentLength = 55;

    private static ReadOnlySpan<byte> Start => "\"$trace\":\""u8;

    private static ReadOnlySpan<byte> End => "\"}"u8;

    /// <summary>Adds the current span to messages; returns them as they are if it is not recorded.</summary>
    public static IEnumerable<OutgoingMessage> AddCurrent(OutgoingMessage[] messages) =>
        Activity.Current is { Recorded: true, IdFormat: ActivityIdFormat.W3C, Id: { Length: ParentLength } parent }
            ? messages.Select(message => Add(message, parent))
            : messages;

    /// <summary>Adds a span to a message, unless the message already has one.</summary>
    public static OutgoingMessage Add(OutgoingMessage message, string? parent) =>
        parent is { Length: ParentLength } && SenderOf(message.Body) is null ? message with { Body = Add(parent, message.Body) } : message;

    /// <summary>Returns the span that has sent a message; null if it was not recorded.</summary>
    /// <param name="arguments">The message's arguments.</param>
    public static ActivityContext? SenderOf(ReadOnlySpan<byte> arguments)
    {
        if (!arguments.EndsWith(End) || arguments.Length < Start.Length + ParentLength + End.Length)
        {
            return null;
        }

        var parent = arguments[^(ParentLength + End.Length)..^End.Length];
        return arguments[..^(ParentLength + End.Length)].EndsWith(Start)
            && ActivityContext.TryParse(Encoding.ASCII.GetString(parent), traceState: null, isRemote: true, out var sender)
                ? sender
                : null;
    }

    private static byte[] Add(string parent, byte[] arguments) =>
    [
        .. arguments.AsSpan(..^1), // without its bracket
        .. arguments.Length > "{}".Length ? ","u8 : default,
        .. Start,
        .. Encoding.ASCII.GetBytes(parent),
        .. End,
    ];
}
