using System.Security.Claims;
using Microsoft.AspNetCore.Authorization;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.TypedServices;

/// <summary>Evaluates <c>[Authorize]</c> against the <see cref="MeshUser"/> of a call.</summary>
/// <remarks>Messages, reminders, events and timers are not checked, because only code that has already been authorized creates them.</remarks>
internal sealed class AuthorizationFilter(IMeshContext<MeshUser> user, IAuthorizationPolicyProvider policies) : IMeshFilter
{
    public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next)
    {
        var needsCheck = call.Kind is MeshCallKind.Request or MeshCallKind.Stream or MeshCallKind.Query
            && call.GetAttribute<IAuthorizeData>() is not null
            && call.GetAttribute<IAllowAnonymous>() is null;
        return needsCheck ? AuthorizeAsync(call, next) : next(call);
    }

    private async ValueTask AuthorizeAsync(MeshCall call, MeshCallDelegate next)
    {
        var policy = await AuthorizationPolicy.CombineAsync(policies, call.Attributes.OfType<IAuthorizeData>()).ConfigureAwait(false);
        var principal = user.TryGetValue(out var known) ? known.ToPrincipal() : new ClaimsPrincipal(new ClaimsIdentity());
        var result = await call.Services.GetRequiredService<IAuthorizationService>().AuthorizeAsync(principal, call, policy!)
            .ConfigureAwait(false);
        if (!result.Succeeded)
        {
            throw principal.Identity is { IsAuthenticated: true }
                ? MeshException.Forbidden($"The user is not authorized to call {call.Method} of '{call.Service}'.")
                : MeshException.Unauthenticated(
                    $"{call.Method} of '{call.Service}' requires an authenticated user, but the call has none. Authenticate the caller, "
                    + "and pass the user on with WithUser() on the endpoint.");
        }

        await next(call).ConfigureAwait(false);
    }
}
