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
        if (response.HasStarted || (isRedirect && SessionEvents.IsPage(context.Request)))
        {
            return;
        }

        // A login cannot return to a form or a live connection, and each attempt would leave more cookies of OpenID Connect behind.
        response.Headers.Remove("Location");
        response.Headers.Remove("Set-Cookie");
        await (decision.Result.Forbidden
            ? WriteAsync(context, StatusCodes.Status403Forbidden, "Access denied. Ask the application's administrator for a dashboard role.")
            : WriteAsync(context, StatusCodes.Status401Unauthorized, "Sign in to the application, and open the dashboard again."));
    }

    private static Task WriteAsync(HttpContext context, int status, string message)
    {
        context.Response.StatusCode = status;
        return context.Response.WriteAsync(message, context.RequestAborted);
    }
}
