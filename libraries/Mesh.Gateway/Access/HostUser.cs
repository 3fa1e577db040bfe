using System.Security.Claims;

namespace Mesh.Gateway.Access;

/// <summary>A request feature with the user that the application around an embedded gateway has authenticated.</summary>
internal sealed class HostUser(ClaimsPrincipal principal)
{
    /// <summary>Returns the claim that tells this user from other users; null for an anonymous user, and without such a claim.</summary>
    internal Claim? FindId()
    {
        foreach (var identity in principal.Identities.Where(identity => identity.IsAuthenticated))
        {
            var id = identity.FindFirst(ClaimTypes.NameIdentifier) ?? identity.FindFirst("sub") ?? identity.FindFirst(identity.NameClaimType);
            if (id is not null)
            {
                return id;
            }
        }

        return null;
    }
}
