using System.Collections.Immutable;
using System.Security.Cryptography;
using Mesh.Identity;

namespace Mesh.Administration;

/// <summary>Looks up callers by their tokens. Thread-safe: the table is replaced as a whole.</summary>
internal sealed class TokenStore
{
    private volatile Entry[] _entries;

    internal TokenStore(ImmutableArray<TokenDefinition> tokens) => _entries = Entries(tokens);

    /// <summary>Whether no token is configured.</summary>
    internal bool IsEmpty => _entries.Length == 0;

    /// <summary>Whether any token gives access to pbm.</summary>
    internal bool AnyForPbm => _entries.Any(entry => entry.Caller.Scopes.Allows(new(AccessScope.Viewer)));

    /// <summary>Raised after the tokens have been replaced.</summary>
    internal event Action? Replaced;

    /// <summary>Replaces all tokens.</summary>
    internal void Replace(ImmutableArray<TokenDefinition> tokens)
    {
        _entries = Entries(tokens);
        Replaced?.Invoke();
    }

    /// <summary>Hashes a token, so that a session need not keep the token itself; empty for a text too long to be one.</summary>
    internal static ImmutableArray<byte> HashOf(ReadOnlySpan<char> token)
    {
        if (token.Length > AccessToken.MaxChars)
        {
            return [];
        }

        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        AccessToken.Hash(token, hash);
        return [.. hash];
    }

    /// <summary>Finds the owner of a token; null when the token is unknown.</summary>
    /// <remarks>Takes the same time whether and where a hash matches: all are compared, each in constant time.</remarks>
    internal Caller? Find(ReadOnlySpan<char> token)
    {
        if (token.Length > AccessToken.MaxChars)
        {
            return null;
        }

        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        AccessToken.Hash(token, hash);
        return FindHash(hash);
    }

    /// <summary>Finds the owner of a token by the result of <see cref="HashOf"/>.</summary>
    internal Caller? FindHash(ReadOnlySpan<byte> hash)
    {
        Caller? found = null;
        foreach (var entry in _entries)
        {
            found = CryptographicOperations.FixedTimeEquals(hash, entry.Hash) ? entry.Caller : found;
        }

        return found;
    }

    private static Entry[] Entries(ImmutableArray<TokenDefinition> tokens) =>
    [
        .. from token in tokens
           let caller = new Caller(token.Name, token.Scopes)
           from hash in token.Hashes
           select new Entry([.. hash], caller),
    ];

    private sealed record Entry(byte[] Hash, Caller Caller);
}
