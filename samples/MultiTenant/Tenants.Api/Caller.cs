using System.Security.Claims;
using Mesh;

namespace Tenants;

/// <summary>Who makes a call. Every key of a tenant starts with the tenant's name and a slash.</summary>
public sealed record Caller(string Tenant, string User)
{
    public static Caller From(ClaimsPrincipal user)
    {
        // A tenant named "acme/north" would be inside the keys of the tenant "acme".
        return user.FindFirstValue("tenant") is { Length: > 0 } tenant && !tenant.Contains('/')
            ? new(tenant, user.Identity?.Name ?? "")
            : throw MeshException.Forbidden("The token must have a tenant claim without a slash.");
    }

    public string GetKey(string name) => $"{Tenant}/{name}";

    public bool Owns(string key) => key.StartsWith(GetKey(""), StringComparison.Ordinal);
}
