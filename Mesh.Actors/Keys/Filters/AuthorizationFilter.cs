using System.Security.Claims;
using Mesh.Contracts;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Keys;

/// <summary>Evaluates <c>[Authorize]</c> against the <see cref="MeshUser"/> of a call.</summary>
/// <remarks>
/// Only calls whose attributes require a policy get this filter. The messages of a key, reminders, events and timers are not checked,
/// because code that has already been authorized creates them.
/// </remarks>
internal sealed class AuthorizationFilter(
    IMeshContext<MeshUser> user, IMeshContext<SchemeUsers> schemeUsers, IAuthorizationPolicyProvider policies,
    MeshAuthorizationOptions options)
    : IMeshFilter
{
    public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) => IsExempt(call) ? next(call) : AuthorizeAsync(call, next);

    private static MeshException CreateRefusal(MeshCall call, AuthorizationPolicy policy, ClaimsPrincipal principal)
    {
        var action = call.Kind == MeshCallKind.Listen ? $"listen to '{call.Service}'" : $"call {call.Method} of '{call.Service}'";

        // The option skips only sends that carry neither a user nor the mark of an endpoint with WithUser.
        var isTrustable = call is { Kind: MeshCallKind.Message, IsWorkflowCall: false } && !MeshAuthorizationOptions.HasCaller(AmbientContext.Current);
        var trust = isTrustable
            ? " If all code that sends without a user is trusted, call AddAuthorization(options => options.CheckSendsWithoutUser = false)."
            : "";

        // Only a forbidden message is parked at once, and no retry could supply a user.
        var isDelivery = call is { Kind: MeshCallKind.Message, IsWorkflowCall: false } and not SendCall;
        if (isDelivery || principal.Identity is { IsAuthenticated: true })
        {
            return MeshException.Forbidden($"The user is not authorized to {action}.{trust}");
        }

        var scheme = policy.AuthenticationSchemes.Count == 0 ? "" : $" of the scheme {string.Join(" or ", policy.AuthenticationSchemes)}";
        return MeshException.Unauthenticated(
            $"An authenticated user{scheme} is required to {action}, but the call has none. Authenticate the caller, and pass the user on "
            + $"with WithUser() on the endpoint. A schedule or other background code passes a MeshUser with WithContext.{trust}");
    }

    private bool IsExempt(MeshCall call) => (call.IsOperator && options.AllowOperators) || call.Kind switch
    {
        MeshCallKind.Message => !IsCheckedMessage(call),
        MeshCallKind.Reminder or MeshCallKind.Event or MeshCallKind.Timer => true,
        _ => false,
    };

    private bool IsCheckedMessage(MeshCall call) => call is SendCall
        || call.IsWorkflowCall
        || (call.NeedsAuthorization && options.ChecksSend(AmbientContext.Current))
        || DeliveryCheck.IsRequested(call);

    private async ValueTask AuthorizeAsync(MeshCall call, MeshCallDelegate next)
    {
        AuthorizationPolicy policy;
        try
        {
            policy = await AttributePolicy.CombineAsync(policies, call.Attributes).ConfigureAwait(false);
        }
        catch (InvalidOperationException) when (call is SendCall { IsCheckedOnDelivery: true })
        {
            return; // only the receiver's nodes define the policy
        }

        var principal = await GetPrincipalAsync(policy.AuthenticationSchemes, call).ConfigureAwait(false);
        var result = await call.Services.GetRequiredService<IAuthorizationService>().AuthorizeAsync(principal, call, policy)
            .ConfigureAwait(false);
        if (!result.Succeeded)
        {
            throw CreateRefusal(call, policy, principal);
        }

        await next(call).ConfigureAwait(false);
    }

    /// <summary>Returns the user that a policy sees. A policy with schemes sees only the identities of those schemes.</summary>
    private async ValueTask<ClaimsPrincipal> GetPrincipalAsync(IReadOnlyList<string> schemes, MeshCall call)
    {
        var principal = user.TryGetValue(out var known) ? known.ToPrincipal() : new ClaimsPrincipal(new ClaimsIdentity());
        if (schemes.Count == 0)
        {
            return principal;
        }

        var identities = new List<ClaimsIdentity>();
        if (schemeUsers.TryGetValue(out var results) && results.UserHash == SchemeUsers.HashCurrentUser())
        {
            identities.AddRange(
                from scheme in schemes.Reverse() // in ASP.NET Core, the last scheme supplies the primary identity
                join result in results.Users on scheme equals result.Scheme
                from identity in (result.User?.ToPrincipal() ?? principal).Identities
                select identity);
        }

        if (identities.Count > 0)
        {
            return new(identities);
        }

        // Code can create a user itself, and a gateway authenticates only the schemes of the services that its own node offers.
        var provider = call.Services.GetService<IAuthenticationSchemeProvider>();
        var registered = provider is null ? [] : await provider.GetAllSchemesAsync().ConfigureAwait(false);
        var type = principal.Identities.First().AuthenticationType;
        return SchemeMatch.Matches(type, schemes, [.. registered]) ? principal : new(new ClaimsIdentity());
    }
}
