using Mesh.Identity;
using Microsoft.AspNetCore.Authorization;

namespace Mesh.Gateway.Access;

/// <summary>Requires that the caller has a scope.</summary>
/// <param name="kind">The kind of the scope.</param>
/// <param name="target">Returns the service, upstream or topic that a request is for; null where the kind has no target.</param>
internal sealed class ScopeRequirement(string kind, Func<HttpContext, string?>? target = null)
    : AuthorizationHandler<ScopeRequirement>, IAuthorizationRequirement
{
    /// <summary>The scope that this request needs.</summary>
    internal AccessScope ScopeOf(HttpContext context) => new(kind, target?.Invoke(context));

    protected override Task HandleRequirementAsync(AuthorizationHandlerContext context, ScopeRequirement requirement)
    {
        if (context.Resource is HttpContext request
            && CallerIdentity.Of(request) is { } identity
            && identity.Caller.Scopes.Allows(requirement.ScopeOf(request)))
        {
            context.Succeed(requirement);
        }

        return Task.CompletedTask;
    }
}
