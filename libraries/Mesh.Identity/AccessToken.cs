using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace Mesh.Identity;

/// <summary>A secret that identifies its bearer. Only its hash is kept in configuration.</summary>
public static class AccessToken
{
    /// <summary>The prefix of every generated token, so that leaked ones can be found.</summary>
    public const string Prefix = "mesh_";

    /// <summary>Maximum length of a token in characters.</summary>
    public const int MaxChars = 512;

    /// <summary>Length of <see cref="HashOf"/> in characters.</summary>
    public const int HashChars = 2 * SHA256.HashSizeInBytes;

    private const int SecretBytes = 32;

    /// <summary>Generates a token: the prefix and 43 letters, digits, hyphens and underscores.</summary>
    public static string New() => Prefix + Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(SecretBytes));

    /// <summary>The SHA-256 of a token in lower-case hex, as it is kept in configuration.</summary>
    public static string HashOf(ReadOnlySpan<char> token)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        Hash(token, hash);
        return Convert.ToHexStringLower(hash);
    }

    /// <summary>Writes the SHA-256 of a token to <paramref name="hash"/>.</summary>
    public static void Hash(ReadOnlySpan<char> token, Span<byte> hash)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(token.Length, MaxChars);
        Span<byte> bytes = stackalloc byte[Encoding.UTF8.GetMaxByteCount(MaxChars)];
        SHA256.HashData(bytes[..Encoding.UTF8.GetBytes(token, bytes)], hash);
    }
}
