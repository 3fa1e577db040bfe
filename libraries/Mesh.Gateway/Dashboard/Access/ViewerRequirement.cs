using Microsoft.AspNetCore.Authorization;

namespace Mesh.Gateway.Dashboard.Access;

/// <summary>Requires a user who may see the dashboard.</summary>
internal sealed class ViewerRequirement : IAuthorizationRequirement
{
    /// <summary>Checks the user's current permissions.</summary>
    internal sealed class Handler(DashboardAccess access) : AuthorizationHandler<ViewerRequirement>
    {
        protected override Task HandleRequirementAsync(AuthorizationHandlerContext context, ViewerRequirement requirement)
        {
            if (access.Of(context.User).MayLook)
            {
                context.Succeed(requirement);
            }

            return Task.CompletedTask;
        }
    }
}
