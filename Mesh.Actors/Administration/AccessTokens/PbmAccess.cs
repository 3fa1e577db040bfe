using Mesh.Identity;
using Mesh.Inspection;

namespace Mesh.Administration;

/// <summary>Outcome of authorizing a pbm session.</summary>
/// <param name="Role">The role granted.</param>
/// <param name="Caller">Name of the caller, from its token; null when no known token was presented.</param>
/// <param name="Refusal">Why access is refused; null when it is granted.</param>
internal sealed record PbmVerdict(PbmRole Role, string? Caller, string? Refusal);

/// <summary>Authorizes pbm sessions. Pure.</summary>
/// <remarks>
/// On a port that only this machine can reach, the node's own user has full access while no token for pbm is configured. Otherwise a
/// token is required, and from other machines a client certificate as well; the lesser of the two roles applies.
/// </remarks>
internal static class PbmAccess
{
    internal const string OnlyOwnUser =
        "the node has no token for pbm, so it admits only its own operating-system user. Run pbm of version 2.0 or later as that user, on the "
        + $"node's machine or in its container. For other users, create a token with `pbm token NAME --scope {AccessScope.Operator} -d certs`, "
        + "and add it to mesh.access.tokens";

    private const string Remedy = "Pass a token from mesh.access.tokens with --token-file FILE, PBM_TOKEN_FILE or PBM_TOKEN";

    /// <summary>Determines the role of a session, or why it is refused.</summary>
    /// <param name="isLocal">Whether only this machine can reach the port.</param>
    /// <param name="anyTokens">Whether any configured token gives access to pbm.</param>
    /// <param name="cameWithToken">Whether the client sent a token.</param>
    /// <param name="caller">Owner of the token; null when the token is unknown.</param>
    /// <param name="certificate">Subject of the client certificate; null without TLS.</param>
    /// <param name="isOwnUser">Whether the client has proven that it runs as the node's user.</param>
    internal static PbmVerdict Judge(
        bool isLocal, bool anyTokens, bool cameWithToken, Caller? caller, CertificateSubject? certificate, bool isOwnUser = false)
    {
        if (isLocal && !anyTokens)
        {
            return isOwnUser ? new(PbmRole.Operator, null, null) : Refused(OnlyOwnUser);
        }

        if (!cameWithToken)
        {
            return Refused($"a token is required, but pbm sent none. {Remedy}. A pbm that is older than this node may not support tokens");
        }

        if (caller is null)
        {
            return Refused($"the token is unknown or was revoked. {Remedy}");
        }

        var byToken = RoleOf(caller.Scopes);
        var role = isLocal ? byToken : Lesser(byToken, certificate is null ? PbmRole.None : RoleOf(certificate));
        return (role, byToken) switch
        {
            (_, PbmRole.None) => Refused(
                $"the token of {caller.Name} must have the scope {AccessScope.Viewer} or {AccessScope.Operator}", caller.Name),
            (PbmRole.None, _) => Refused(
                $"the certificate of {certificate?.ToString() ?? "nobody"} must have the role {Roles.Node}, "
                + $"{Roles.Operator} or {Roles.Viewer}",
                caller.Name),
            _ => new(role, caller.Name, null),
        };
    }

    private static PbmVerdict Refused(string why, string? caller = null) => new(PbmRole.None, caller, why);

    private static PbmRole Lesser(PbmRole one, PbmRole other) => one < other ? one : other;

    private static PbmRole RoleOf(ScopeSet scopes) =>
        scopes.Allows(new(AccessScope.Operator)) ? PbmRole.Operator
        : scopes.Allows(new(AccessScope.Viewer)) ? PbmRole.Viewer
        : PbmRole.None;

    private static PbmRole RoleOf(CertificateSubject certificate) =>
        certificate.HasAny(Roles.Node, Roles.Operator) ? PbmRole.Operator
        : certificate.HasAny(Roles.Viewer) ? PbmRole.Viewer
        : PbmRole.None;
}
