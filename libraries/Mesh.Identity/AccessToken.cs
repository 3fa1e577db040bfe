using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace Mesh.Identity;

/// <summary>
/// Generates and hashes access tokens. A token is a secret that identifies a caller. The configuration contains only its hash.
/// </summary>
internal static class AccessToken
{
    /// <summary>The prefix of every generated token, which lets secret scanners find leaked tokens.</summary>
    public const string Prefix = "mesh_";

    /// <summary>The maximum length of a token, in characters.</summary>
    public const int MaxChars = 512;

    /// <summary>The length of the result of <see cref="HashOf"/>, in characters.</summary>
    public const int HashChars = 2 * SHA256.HashSizeInBytes;

    private const int SecretBytes = 32;

    /// <summary>Generates a token, which consists of the prefix and 43 random letters, digits, hyphens and underscores.</summary>
    public static string New() => Prefix + Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(SecretBytes));

    /// <summary>Returns the SHA-256 hash of a token in lowercase hexadecimal, which is the form that the configuration uses.</summary>
    public static string HashOf(ReadOnlySpan<char> token)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        Hash(token, hash);
        return Convert.ToHexStringLower(hash);
    }

    /// <summary>Writes the SHA-256 hash of a token to <paramref name="hash"/>.</summary>
    public static void Hash(ReadOnlySpan<char> token, Span<byte> hash)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(token.Length, MaxChars);
        Span<byte> bytes = stackalloc byte[Encoding.UTF8.GetMaxByteCount(MaxChars)];
        SHA256.HashData(bytes[..Encoding.UTF8.GetBytes(token, bytes)], hash);
    }
}
