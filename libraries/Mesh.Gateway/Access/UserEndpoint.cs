namespace Mesh.Gateway.Access;

/// <summary>Marks an endpoint of <c>MapMeshServices</c> that does not allow anonymous callers. It is also a feature of its requests.</summary>
internal sealed class UserEndpoint
{
    public static UserEndpoint Instance { get; } = new();

    public static bool Received(HttpContext context) => context.Features.Get<UserEndpoint>() is not null;
}
