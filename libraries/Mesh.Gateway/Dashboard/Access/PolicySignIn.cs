using Mesh.Gateway.Access;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http.Features;

namespace Mesh.Gateway.Dashboard.Access;

/// <summary>Admits the application's users to the dashboard, for one request at a time. A session with a token takes precedence.</summary>
internal sealed class PolicySignIn(DashboardPolicies policies, DashboardAccess access)
{
    internal async Task PassAsync(HttpContext context, RequestDelegate next)
    {
        // With no-referrer, browsers post forms with "Origin: null", which a gateway that requires no token refuses.
        context.Response.Headers["Referrer-Policy"] = "same-origin";
        if (context.GetEndpoint()?.Metadata.GetMetadata<IAllowAnonymous>() is not null || access.Of(context.User).MayLook)
        {
            await next(context);
            return;
        }

        var request = context.Features.GetRequiredFeature<HostRequest>();
        var decision = await request.RunAsync(policies.DecideAsync);
        var user = access.CreateApplicationUser(decision);
        context.User = user ?? context.User;
        if (!decision.Result.Succeeded)
        {
            await RefuseAsync(context, request, decision);
        }
        else if (user is null)
        {
            GatewayAudit.Refused(context, "the user has no name or identifier");
            await WriteAsync(
                context,
                StatusCodes.Status403Forbidden,
                "Access denied. The audit log needs a name for each user. The application must issue a name, NameIdentifier or sub claim.");
        }
        else
        {
            await next(context);
        }
    }

    private static async Task RefuseAsync(HttpContext context, HostRequest request, PolicyDecision decision)
    {
        if (decision.Result.Forbidden)
        {
            GatewayAudit.Refused(context, "the user meets no authorization policy of the dashboard");
        }

        context.Response.Headers.Remove("Content-Security-Policy"); // the application may answer with its own page
        var response = await request.RunAsync(async host =>
        {
            await host.RequestServices.GetRequiredService<IAuthorizationMiddlewareResultHandler>()
                .HandleAsync(_ => Task.CompletedTask, host, decision.Policy, decision.Result);
            return host.Response;
        });
        var isRedirect = response.StatusCode is >= 300 and < 400;
        if (response.HasStarted)
        {
            return;
        }

        if (isRedirect && SessionEvents.IsPage(context.Request))
        {
            // The content security policy of the previous page would block a form's redirect to an identity provider.
            if (decision.Result.Challenged && context.Request.Headers["Sec-Fetch-Site"] == "same-origin"
                && response.Headers.Remove("Location", out var login))
            {
                response.Headers["Refresh"] = $"0; url={login}";
                var ended = new PageError(StatusCodes.Status401Unauthorized, "signed-out", "Your session has ended.");
                await ShowAsync(context, "Sign in", ended with { WayOn = ("Sign in", $"{login}") });
            }

            return;
        }

        // A login cannot return to a form or a live connection, and each attempt would leave more cookies of OpenID Connect behind.
        response.Headers.Remove("Location");
        response.Headers.Remove("Set-Cookie");
        await (decision.Result.Forbidden
            ? WriteAsync(context, StatusCodes.Status403Forbidden, "Access denied. Ask the application's administrator for a dashboard role.")
            : WriteAsync(context, StatusCodes.Status401Unauthorized, "Nothing was changed. Sign in to the application, and open the page again."));
    }

    private static async Task WriteAsync(HttpContext context, int status, string message)
    {
        var (form, _) = await AntiforgeryForm.ReadAsync(context);
        var url = OperatorPaths.GetWayBack(context, form[AntiforgeryForm.Source].FirstOrDefault() ?? OperatorPaths.GetCurrentUrl(context));
        var (title, code) = status == StatusCodes.Status403Forbidden ? ("Access denied", "forbidden") : ("Sign in", "signed-out");
        await ShowAsync(context, title, new(status, code, message) { WayOn = ("Open the page again", url) });
    }

    private static Task ShowAsync(HttpContext context, string title, PageError error)
    {
        context.Response.Headers.ContentSecurityPolicy = PageHeaders.Policy;
        return OperatorPage.ShowErrorAsync(context, title, error);
    }
}
