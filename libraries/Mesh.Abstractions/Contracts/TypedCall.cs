using System.Text;

namespace Mesh.TypedServices;

/// <summary>
/// A call of a typed service as the payload of an ordinary request, so that every node can forward it: a byte 1, the length of the method's
/// name in a byte, the name in UTF-8, and a JSON object with the arguments by name. Or, if the contract has a format of its own: a byte 2,
/// the same name, the format's name in the same way, and for each argument its name and its value, as <see cref="ByteParts"/>.
/// The last argument can be the <see cref="DefaultArguments"/>.
/// </summary>
/// <remarks>
/// A program that has a method's name and JSON needs no contract for a call:
/// <code>
/// var payload = TypedCall.ToPayload("add", """{"sku":"tea","count":2}"""u8);
/// var result = await client.SendAsync("cart", "anna", payload, options, cancellation);
/// var reply = TypedReply.From(result);   // reply.Json, or reply.Code and reply.Text; result.Outcome and Reason give the HTTP status
/// </code>
/// The service checks name and arguments. A method that it doesn't have ends as <see cref="Reason.UnknownMethod"/> with the names of those
/// that it has; arguments that don't fit as <see cref="Reason.Malformed"/> with the code <c>bad-arguments</c>. An empty body counts as an
/// object without members.
/// </remarks>
internal static class TypedCall
{
    /// <summary>The maximum length of a method's name, in bytes of UTF-8.</summary>
    public const int MaxMethodBytes = byte.MaxValue;

    private const byte Json = 1; // no text begins with one of these, so that a payload of another kind is noticed
    private const byte Formatted = 2;
    private const int NameAt = 2;

    /// <summary>Creates the payload of a call.</summary>
    /// <param name="method">One of the method's names, in any case; at most 255 bytes of UTF-8.</param>
    /// <param name="arguments">A JSON object, or nothing.</param>
    /// <exception cref="ArgumentException">The name is too long.</exception>
    public static byte[] ToPayload(string method, ReadOnlySpan<byte> arguments)
    {
        var nameBytes = Encoding.UTF8.GetByteCount(method);
        if (nameBytes > MaxMethodBytes)
        {
            throw new ArgumentException($"The method name has {nameBytes} bytes. The maximum is {MaxMethodBytes}.", nameof(method));
        }

        var payload = new byte[NameAt + nameBytes + arguments.Length];
        payload[0] = Json;
        payload[1] = (byte)nameBytes;
        Encoding.UTF8.GetBytes(method, payload.AsSpan(NameAt));
        arguments.CopyTo(payload.AsSpan(NameAt + nameBytes));
        return payload;
    }

    /// <summary>Creates what precedes the arguments of a call in the format of its contract.</summary>
    public static byte[] ToHead(string method, MeshFormatAttribute format)
    {
        var head = ToPayload(method, [(byte)format.Name.Length, .. Encoding.ASCII.GetBytes(format.Name)]);
        head[0] = Formatted;
        return head;
    }

    /// <summary>Parses a payload; false if it is not a call.</summary>
    /// <param name="payload">The payload.</param>
    /// <param name="method">The method's name.</param>
    /// <param name="format">The name of the arguments' format; empty for JSON.</param>
    /// <param name="arguments">The arguments.</param>
    public static bool TryRead(
        ReadOnlySpan<byte> payload, out ReadOnlySpan<byte> method, out ReadOnlySpan<byte> format, out ReadOnlySpan<byte> arguments)
    {
        method = format = arguments = default;
        if (payload.IsEmpty || payload[0] is not (Json or Formatted) || !TryTakeName(payload[1..], out method, out arguments))
        {
            return false;
        }

        return payload[0] == Json || (TryTakeName(arguments, out format, out arguments) && !format.IsEmpty);
    }

    private static bool TryTakeName(ReadOnlySpan<byte> bytes, out ReadOnlySpan<byte> name, out ReadOnlySpan<byte> rest)
    {
        name = rest = default;
        if (bytes.IsEmpty || bytes.Length <= bytes[0])
        {
            return false;
        }

        name = bytes.Slice(1, bytes[0]);
        rest = bytes[(1 + bytes[0])..];
        return true;
    }
}
