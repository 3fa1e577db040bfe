using Mesh.Gateway.Http;
using Mesh.Identity;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Policy;

namespace Mesh.Gateway.Access;

/// <summary>Reports why a request is not authorized, as a problem with the header of RFC 6750.</summary>
internal sealed class AuthorizationResultHandler : IAuthorizationMiddlewareResultHandler
{
    private const string Wanted =
        "Send an Authorization header with the scheme \"Bearer\" and a token from mesh.access.tokens, "
        + "or a JWT if mesh.gateway.jwt is configured.";

    public Task HandleAsync(
        RequestDelegate next, HttpContext context, AuthorizationPolicy policy, PolicyAuthorizationResult authorizeResult) =>
        authorizeResult.Succeeded ? next(context)
        : IsChange(policy, context) ? RefuseChangeAsync(context, policy, authorizeResult)
        : authorizeResult.Forbidden ? ForbidAsync(context, policy)
        : ChallengeAsync(context);

    private static bool IsChange(AuthorizationPolicy policy, HttpContext context) =>
        policy.Requirements.OfType<ScopeRequirement>().FirstOrDefault()?.ScopeOf(context).Kind == AccessScope.Admin;

    private static Task RefuseChangeAsync(HttpContext context, AuthorizationPolicy policy, PolicyAuthorizationResult result)
    {
        GatewayAudit.Refused(
            context, result.Forbidden ? "the caller does not have the scope mesh.admin" : "the caller is not authenticated");
        return result.Forbidden ? ForbidAsync(context, policy) : ChallengeAsync(context);
    }

    private static async Task ChallengeAsync(HttpContext context)
    {
        var failure = (await context.AuthenticateAsync()).Failure; // the cached result: the token is not validated again
        if (failure is KeysUnavailableException)
        {
            await ProblemResponse.WriteAsync(context, new GatewayFault(StatusCodes.Status503ServiceUnavailable, "keys-unavailable",
                "The JWT cannot be validated, because the identity provider's signing keys are unavailable. Retry the request later."));
            return;
        }

        context.Response.Headers.WWWAuthenticate =
            failure is null ? "Bearer realm=\"mesh\"" : "Bearer realm=\"mesh\", error=\"invalid_token\"";
        await ProblemResponse.WriteAsync(context, new GatewayFault(
            StatusCodes.Status401Unauthorized, "unauthenticated", $"{failure?.Message ?? "The request has no token"}. {Wanted}"));
    }

    private static Task ForbidAsync(HttpContext context, AuthorizationPolicy policy)
    {
        var scope = policy.Requirements.OfType<ScopeRequirement>().First().ScopeOf(context);
        var name = CallerIdentity.Of(context)?.Caller.Name;
        context.Response.Headers.WWWAuthenticate = scope.Target is null || Uri.CheckHostName(scope.Target) == UriHostNameType.Dns
            ? $"Bearer realm=\"mesh\", error=\"insufficient_scope\", scope=\"{scope}\""
            : "Bearer realm=\"mesh\", error=\"insufficient_scope\"";
        return ProblemResponse.WriteAsync(context, new GatewayFault(
            StatusCodes.Status403Forbidden, "forbidden",
                $"The caller {name} does not have the scope {scope}, which this request requires."));
    }
}
