using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Security.Claims;
using System.Text.Json.Serialization;

namespace Mesh;

/// <summary>
/// The authenticated user of a call, as a value of the request context. <c>[Authorize]</c> is evaluated against this user. The type is
/// always registered, so you can take <see cref="IMeshContext{T}"/> of it, and pass it to <see cref="IMesh.WithContext{T}"/>.
/// </summary>
public sealed class MeshUser
{
    /// <summary>The name of the value in a request context.</summary>
    internal const string ContextName = "mesh-user";

    /// <summary>
    /// The claims that are not copied by default, because they change whenever a token is renewed. A retry with the new token must have the
    /// same identity.
    /// </summary>
    private static readonly FrozenSet<string> TokenClaims =
        ["exp", "iat", "nbf", "jti", "auth_time", "nonce", "at_hash", "c_hash", "uti", "rh", "aio"];

    [JsonConstructor]
    internal MeshUser(string? scheme, string nameType, string roleType, ImmutableArray<KeyValuePair<string, string>> claims) =>
        (Scheme, NameType, RoleType, Claims) = (scheme, nameType, roleType, claims);

    [JsonInclude]
    internal string? Scheme { get; }

    [JsonInclude]
    internal string NameType { get; }

    [JsonInclude]
    internal string RoleType { get; }

    [JsonInclude]
    internal ImmutableArray<KeyValuePair<string, string>> Claims { get; }

    /// <summary>Copies the types and values of a principal's claims.</summary>
    /// <param name="principal">The user. The claims of all of its identities are merged into one identity.</param>
    /// <param name="claimTypes">
    /// The claims to copy, in addition to the name and the roles. Without any, all claims are copied except those that describe the token,
    /// such as <c>exp</c> and <c>jti</c>.
    /// </param>
    public static MeshUser From(ClaimsPrincipal principal, params string[] claimTypes)
    {
        ArgumentNullException.ThrowIfNull(principal);
        ArgumentNullException.ThrowIfNull(claimTypes);
        var primary = principal.Identities.FirstOrDefault(identity => identity.IsAuthenticated) ?? new ClaimsIdentity();
        var claims =
            from identity in principal.Identities
            from claim in identity.Claims
            let type = claim.Type == identity.RoleClaimType ? primary.RoleClaimType : claim.Type
            where claimTypes.Length == 0
                ? !TokenClaims.Contains(type)
                : type == primary.NameClaimType || type == primary.RoleClaimType || claimTypes.Contains(type)
            select KeyValuePair.Create(type, claim.Value);
        return new(primary.AuthenticationType, primary.NameClaimType, primary.RoleClaimType, [.. claims]);
    }

    /// <summary>Returns a new principal with the user's claims.</summary>
    public ClaimsPrincipal ToPrincipal() =>
        new(new ClaimsIdentity(Claims.Select(claim => new Claim(claim.Key, claim.Value)), Scheme, NameType, RoleType));
}
