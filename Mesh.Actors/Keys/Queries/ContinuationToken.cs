using System.Buffers.Binary;
using System.Buffers.Text;
using System.IO.Hashing;
using System.Text;
using System.Text.Unicode;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>
/// The position after a page: a hash of the query, the length of the sort value, that value, and the key. A forged token can
/// only move within the result, because the query's own conditions still apply.
/// </summary>
internal static class ContinuationToken
{
    private const int HeaderBytes = 6;

    /// <param name="query">Describes the query.</param>
    /// <param name="position">The last position of the page.</param>
    public static string Create(string query, QueryPosition position)
    {
        Span<byte> header = stackalloc byte[HeaderBytes];
        BinaryPrimitives.WriteUInt32BigEndian(header, Hash(query));
        BinaryPrimitives.WriteUInt16BigEndian(header[4..], (ushort)position.Value.Length);
        return Base64Url.EncodeToString([.. header, .. position.Value, .. Encoding.UTF8.GetBytes(position.Key)]);
    }

    /// <summary>Returns the position in a token; null if the text is not a token for that query.</summary>
    public static QueryPosition? Parse(string query, string token)
    {
        var bytes = Base64Url.IsValid(token) ? Base64Url.DecodeFromChars(token).AsSpan() : [];
        if (bytes.Length < HeaderBytes || BinaryPrimitives.ReadUInt32BigEndian(bytes) != Hash(query))
        {
            return null;
        }

        var keyStart = HeaderBytes + BinaryPrimitives.ReadUInt16BigEndian(bytes[4..]);
        return keyStart < bytes.Length && Utf8.IsValid(bytes[keyStart..]) && !bytes[keyStart..].Contains((byte)0)
            ? new(bytes[HeaderBytes..keyStart].ToArray(), Encoding.UTF8.GetString(bytes[keyStart..]))
            : null;
    }

    private static uint Hash(string query) => XxHash32.HashToUInt32(Encoding.UTF8.GetBytes(query));
}
