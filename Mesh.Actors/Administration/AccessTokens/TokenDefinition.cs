using System.Collections.Immutable;

namespace Mesh.Administration;

/// <summary>An entry of <c>mesh.access.tokens</c>: a caller with its token and its scopes.</summary>
/// <param name="Name">The caller's name.</param>
/// <param name="Hashes">SHA-256 of its token; two while the token is being replaced.</param>
/// <param name="Scopes">What the caller may do.</param>
internal sealed record TokenDefinition(string Name, ImmutableArray<ImmutableArray<byte>> Hashes, ScopeSet Scopes);

/// <summary>An authenticated caller.</summary>
/// <param name="Name">Its configured name.</param>
/// <param name="Scopes">What it may do.</param>
internal sealed record Caller(string Name, ScopeSet Scopes);
