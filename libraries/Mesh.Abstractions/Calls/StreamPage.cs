using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Mesh.TypedServices;

/// <summary>
/// A part of a stream: the reply to a call of a method that returns an <see cref="IAsyncEnumerable{T}"/>, as JSON
/// <c>{"items":[…],"next":"ID"}</c>. In the format of a contract: the items and then the id, or nothing for none, as
/// <see cref="ByteParts"/>.
/// </summary>
/// <remarks>
/// Its caller asks for the next part by calling the same method of the same key with <c>{"$next":"ID"}</c>, and ends the stream early
/// with <c>{"$stop":"ID"}</c>. So callers set the pace, each part is an ordinary request, and programs without the contract can read
/// streams.
/// </remarks>
/// <param name="Items">The items in their order; maybe none yet.</param>
/// <param name="Next">The id of the next part; null after the last item.</param>
internal sealed record StreamPage<T>([property: JsonPropertyName("items")] T[] Items, [property: JsonPropertyName("next")] string? Next);

/// <inheritdoc cref="StreamPage{T}"/>
internal static class StreamPage
{
    /// <summary>Reads a part in the format of its contract.</summary>
    /// <exception cref="FormatException">The bytes are not such a part.</exception>
    public static StreamPage<T> Read<T>(ReadOnlyMemory<byte> bytes, MeshFormatAttribute format)
    {
        var items = new List<T>();
        while (ByteParts.TryTake(ref bytes, out var part))
        {
            if (bytes.IsEmpty)
            {
                return new([.. items], part.IsEmpty ? null : Encoding.ASCII.GetString(part.Span));
            }

            items.Add(format.Read<T>(part));
        }

        throw new FormatException("The reply is not a valid page of a stream.");
    }
}

/// <summary>Asks for the next part of a stream, or ends it.</summary>
/// <param name="Id">The id of that part: digits for its node, its stream, and its number.</param>
/// <param name="IsStop">Whether no more is wanted.</param>
internal readonly record struct StreamRequest(string Id, bool IsStop)
{
    /// <summary>The argument that asks for the next part.</summary>
    public const string Next = "$next";

    private const string Stop = "$stop";
    private const int NodeDigits = 8;
    private const int RandomDigits = 20;
    private const int PartDigits = 4;

    /// <summary>The tag of the node that has the stream, or 0.</summary>
    public uint Node =>
        Id.Length > NodeDigits && uint.TryParse(Id.AsSpan(0, NodeDigits), NumberStyles.AllowHexSpecifier, null, out var tag)
            ? tag
            : 0;

    /// <summary>
    /// Returns an id that nobody can guess. It names its node, because the route of a key changes with load and suspicion, and any gateway
    /// may be asked for the next part.
    /// </summary>
    public static string NewId(uint nodeTag) => string.Create(
        CultureInfo.InvariantCulture, $"{nodeTag:x8}{RandomNumberGenerator.GetHexString(RandomDigits, lowercase: true)}0000");

    /// <summary>What the ids of all parts of a stream have in common.</summary>
    public static string StreamOf(string id) => id[..Math.Min(id.Length, NodeDigits + RandomDigits)];

    /// <summary>Returns the id of the part after one, so that a caller who asks twice does not take that one for the one that it has missed.</summary>
    public static string After(string id) => string.Create(
        CultureInfo.InvariantCulture, $"{StreamOf(id)}{unchecked((ushort)(Convert.ToUInt16(id[^PartDigits..], 16) + 1)):x4}");

    /// <summary>Reads a call's arguments; null if they open a stream. Generated clients send those of the first part again.</summary>
    public static StreamRequest? Of(ReadOnlySpan<byte> arguments)
    {
        if (arguments.IndexOfAny("$\\"u8) < 0) // neither plain nor escaped
        {
            return null;
        }

        try
        {
            var reader = new Utf8JsonReader(arguments);
            for (reader.Read(); reader.Read() && reader.TokenType == JsonTokenType.PropertyName; reader.Skip())
            {
                if (reader.ValueTextEquals(Stop) is var isStop && (isStop || reader.ValueTextEquals(Next)))
                {
                    return reader.Read() && reader.TokenType == JsonTokenType.String ? new(reader.GetString()!, isStop) : null;
                }
            }

            return null;
        }
        catch (Exception fault) when (fault is JsonException or InvalidOperationException)
        {
            return null; // ArgumentReader reports what is wrong
        }
    }

    /// <summary>Returns the payload of the call.</summary>
    public byte[] ToPayload(string method) =>
        TypedCall.ToPayload(method, Encoding.UTF8.GetBytes($$"""{"{{(IsStop ? Stop : Next)}}":"{{Id}}"}"""));
}
