using System.Security.Claims;
using Mesh.Gateway.Access;
using Microsoft.AspNetCore.Authentication.Cookies;

namespace Mesh.Gateway.Dashboard.Access;

/// <summary>
/// Checks cookies against their sessions and tokens. Redirects pages to the sign-in page, and answers other requests with that page.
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
        IsPage(context.Request) ? base.RedirectToLogin(context) : SignInPages.RefuseFormAsync(context.HttpContext);

    /// <inheritdoc/>
    public override Task RedirectToAccessDenied(Microsoft.AspNetCore.Authentication.RedirectContext<CookieAuthenticationOptions> context)
    {
        if (!IsPage(context.Request))
        {
            return SignInPages.RefuseFormAsync(context.HttpContext);
        }

        context.Response.Redirect(context.Request.PathBase + SignInPages.Path);
        return Task.CompletedTask;
    }

    /// <summary>Whether a sign-in can return to the request.</summary>
    internal static bool IsPage(HttpRequest request) =>
        HttpMethods.IsGet(request.Method) && (request.Path == "/" || OperatorPaths.All.Any(path => request.Path == path));
}
