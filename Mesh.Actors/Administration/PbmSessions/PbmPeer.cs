using System.Collections.Immutable;
using System.Net;
using Mesh.Identity;
using Mesh.Inspection;

namespace Mesh.Administration;

/// <summary>The client of a session, and what it may currently do.</summary>
/// <param name="tokens">The tokens that the node accepts.</param>
/// <param name="address">Address that it connects from.</param>
/// <param name="isLocal">Whether only this machine can reach the port.</param>
/// <param name="certificate">Subject of its certificate; null without TLS.</param>
/// <param name="node">The endpoint to which it has connected.</param>
internal sealed class PbmPeer(TokenStore tokens, string address, bool isLocal, CertificateSubject? certificate, EndPoint? node)
{
    private ImmutableArray<byte>? _hash;
    private bool _isOwnUser;

    /// <summary>Whether only the node's own user is admitted.</summary>
    public bool MustBeOwnUser => isLocal && !tokens.AnyForPbm;

    /// <summary>Records whether the client has read a secret of the node's user.</summary>
    public void SetProof(LocalSecret secret, string? proof) => _isOwnUser = secret.IsProvenBy(proof, node);

    /// <summary>Sets the token that the client has sent; only its hash is kept.</summary>
    public void SetToken(string? token) => _hash = token is null ? null : TokenStore.HashOf(token);

    /// <summary>Authorizes the client by the current tokens.</summary>
    public PbmVerdict Judge() => PbmAccess.Judge(
        isLocal, tokens.AnyForPbm, _hash is not null, _hash is { } hash ? tokens.FindHash(hash.AsSpan()) : null, certificate, _isOwnUser);

    /// <summary>Describes the client to the audit.</summary>
    public AuditCaller ToAuditCaller(PbmVerdict verdict) => new("pbm", verdict.Caller, certificate?.ToString(), address) { Role = verdict.Role.Word() };
}
