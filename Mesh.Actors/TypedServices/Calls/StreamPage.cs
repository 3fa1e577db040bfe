using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Mesh.Routing;

namespace Mesh.TypedServices;

/// <summary>
/// A part of a stream: the reply to a call of a method that returns an <see cref="IAsyncEnumerable{T}"/>, as JSON
/// <c>{"items":[…],"next":"ID"}</c>. In the format of a contract: the items and then the id, or nothing for none, as
/// <see cref="ByteParts"/>.
/// </summary>
/// <remarks>
/// Its caller asks for the next part by calling the same method of the same key with <c>{"$next":"ID"}</c> alone, and ends the stream early
/// with <c>{"$stop":"ID"}</c>. So callers set the pace, each part is an ordinary request, and programs without the contract can read
/// streams.
/// </remarks>
/// <param name="Items">The items in their order; maybe none yet.</param>
/// <param name="Next">The stream's id; null after the last item.</param>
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

        throw new FormatException("A part of a stream is wanted.");
    }
}

/// <summary>Asks for the next part of a stream, or ends it.</summary>
/// <param name="Id">The stream's id.</param>
/// <param name="IsStop">Whether no more is wanted.</param>
internal readonly record struct StreamRequest(string Id, bool IsStop)
{
    private const string Next = "$next";
    private const string Stop = "$stop";
    private const int NodeDigits = 8;
    private const int RandomDigits = 24;

    /// <summary>The <see cref="NodeTag"/> of the node that has the stream. Ids of nodes before 1.2.0 give a random one.</summary>
    public uint Node =>
        Id.Length > NodeDigits && uint.TryParse(Id.AsSpan(0, NodeDigits), NumberStyles.AllowHexSpecifier, null, out var tag)
            ? tag
            : NodeTag.None;

    /// <summary>
    /// Returns an id that nobody can guess. It names its node, because the route of a key changes with load and suspicion, and any gateway
    /// may be asked for the next part.
    /// </summary>
    public static string NewId(string node) =>
        NodeTag.Of(node).ToString("x8", CultureInfo.InvariantCulture) + RandomNumberGenerator.GetHexString(RandomDigits, lowercase: true);

    /// <summary>Reads a call's arguments; null if they open a stream.</summary>
    public static StreamRequest? Of(ReadOnlySpan<byte> arguments)
    {
        try
        {
            var reader = new Utf8JsonReader(arguments);
            if (arguments.IsEmpty || !reader.Read() || !reader.Read() || reader.TokenType != JsonTokenType.PropertyName)
            {
                return null;
            }

            var isStop = reader.ValueTextEquals(Stop);
            return (isStop || reader.ValueTextEquals(Next)) && reader.Read() && reader.TokenType == JsonTokenType.String
                ? new(reader.GetString()!, isStop)
                : null;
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
