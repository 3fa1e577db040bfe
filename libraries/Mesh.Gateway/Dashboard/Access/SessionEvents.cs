using System.Security.Claims;
using Mesh.Gateway.Access;
using Microsoft.AspNetCore.Authentication.Cookies;

namespace Mesh.Gateway.Dashboard.Access;

/// <summary>
/// Checks cookies against the current state of their tokens, and redirects pages, but no other requests, to the sign-in page.
/// </summary>
internal sealed class SessionEvents : CookieAuthenticationEvents
{
    /// <inheritdoc/>
    public override Task ValidatePrincipal(CookieValidatePrincipalContext context)
    {
        var access = context.HttpContext.RequestServices.GetRequiredService<DashboardAccess>();
        if (context.Principal is not { } user || access.CallerOf(user) is not { } caller)
        {
            context.RejectPrincipal();
            return Task.CompletedTask;
        }

        var known = new CallerIdentity(caller, context.Scheme.Name);
        known.AddClaims(user.Claims);
        context.ReplacePrincipal(new ClaimsPrincipal(known));
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public override Task RedirectToLogin(Microsoft.AspNetCore.Authentication.RedirectContext<CookieAuthenticationOptions> context) =>
        IsPage(context.Request) ? base.RedirectToLogin(context) : AnswerAsync(context.Response, StatusCodes.Status401Unauthorized);

    /// <inheritdoc/>
    public override Task RedirectToAccessDenied(Microsoft.AspNetCore.Authentication.RedirectContext<CookieAuthenticationOptions> context)
    {
        if (!IsPage(context.Request))
        {
            return AnswerAsync(context.Response, StatusCodes.Status403Forbidden);
        }

        context.Response.Redirect(context.Request.PathBase + SignInPages.Path);
        return Task.CompletedTask;
    }

    /// <summary>Whether a sign-in can return to the request.</summary>
    internal static bool IsPage(HttpRequest request) =>
        HttpMethods.IsGet(request.Method) && (request.Path == "/" || OperatorPaths.All.Any(path => request.Path == path));

    private static Task AnswerAsync(HttpResponse response, int status)
    {
        response.StatusCode = status;
        return response.WriteAsync("Sign in first: GET /sign-in.");
    }
}
