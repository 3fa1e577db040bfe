using System.Diagnostics;
using System.Text;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>
/// Stores the sender's span as the last member of a message's envelope: <c>"trace":"00-…-01"</c>, a W3C traceparent. An optional W3C
/// tracestate precedes it as the member <c>tracestate</c>.
/// </summary>
internal static class MessageTrace
{
    private const int ParentLength = 55;
    private const int MaxStateLength = 512; // W3C requires no more than this to be propagated

    private static ReadOnlySpan<byte> StateStart => "\"tracestate\":\""u8;

    private static ReadOnlySpan<byte> StateEnd => "\","u8;

    private static ReadOnlySpan<byte> Start => "\"trace\":\""u8;

    private static ReadOnlySpan<byte> End => "\"}"u8;

    /// <summary>Adds the current span to messages; returns the messages unchanged if the span is not recorded.</summary>
    public static IEnumerable<OutgoingMessage> AddCurrent(OutgoingMessage[] messages) =>
        Activity.Current is { Recorded: true, IdFormat: ActivityIdFormat.W3C, Id: { Length: ParentLength } parent } span
            ? messages.Select(message => Add(message, parent, span.TraceStateString))
            : messages;

    /// <summary>Adds a span to a message, unless the message already has one.</summary>
    public static OutgoingMessage Add(OutgoingMessage message, string? parent, string? state = null) =>
        parent is { Length: ParentLength } && FindSenderSpan(message.Envelope) is null
            ? message with { Envelope = Add(parent, state, message.Envelope ?? [.. "{}"u8]) }
            : message;

    /// <summary>Returns an envelope that was written again, with the span of the original.</summary>
    public static byte[]? Copy(byte[]? original, byte[]? rewritten) => rewritten is not null && FindSenderSpan(original) is { } span
        ? Add($"00-{span.TraceId}-{span.SpanId}-{(int)span.TraceFlags:x2}", span.TraceState, rewritten)
        : rewritten;

    /// <summary>Returns the span that has sent a message; null if it was not recorded.</summary>
    public static ActivityContext? FindSenderSpan(ReadOnlySpan<byte> envelope)
    {
        if (!envelope.EndsWith(End) || envelope.Length < Start.Length + ParentLength + End.Length)
        {
            return null;
        }

        var parent = envelope[^(ParentLength + End.Length)..^End.Length];
        var before = envelope[..^(ParentLength + End.Length)];
        return before.EndsWith(Start)
            && ActivityContext.TryParse(Encoding.ASCII.GetString(parent), ReadState(before[..^Start.Length]), isRemote: true, out var span)
                ? span
                : null;
    }

    private static string? ReadState(ReadOnlySpan<byte> before)
    {
        if (!before.EndsWith(StateEnd))
        {
            return null;
        }

        var member = before[..^StateEnd.Length];
        var start = member.LastIndexOf((byte)'"') + 1;
        return member[..start].EndsWith(StateStart) ? Encoding.ASCII.GetString(member[start..]) : null;
    }

    /// <summary>Returns nothing for a state that is too long, or that JSON would have to escape.</summary>
    private static byte[] WriteState(string? state) =>
        state is { Length: > 0 and <= MaxStateLength } && state.All(character => character is >= ' ' and <= '~' and not ('"' or '\\'))
            ? [.. StateStart, .. Encoding.ASCII.GetBytes(state), .. StateEnd]
            : [];

    private static byte[] Add(string parent, string? state, byte[] envelope) =>
    [
        .. envelope.AsSpan(..^1), // without the closing brace
        .. envelope.Length > "{}".Length ? ","u8 : default,
        .. WriteState(state),
        .. Start,
        .. Encoding.ASCII.GetBytes(parent),
        .. End,
    ];
}
