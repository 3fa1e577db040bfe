using System.Globalization;
using Mesh.Gateway.Access;
using Mesh.Gateway.Dashboard.Components;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Mesh.Gateway.Dashboard.Access;

/// <summary>Pages for signing in with a token and for signing out: forms that work without a script.</summary>
internal static class SignInPages
{
    /// <summary>The path for signing in.</summary>
    internal const string Path = "/sign-in";

    /// <summary>The path for signing out.</summary>
    internal const string OutPath = "/sign-out";

    /// <summary>The query parameter with the page to open afterwards.</summary>
    internal const string To = "to";

    /// <summary>The start of a session cookie's name. The node's port follows, because browsers share cookies between ports.</summary>
    internal const string CookiePrefix = "mesh-dashboard-";

    internal static void Map(IEndpointRouteBuilder app)
    {
        app.MapGet(Path, ShowAsync).AllowAnonymous();
        app.MapPost(Path, EnterAsync).AllowAnonymous();
        app.MapPost(OutPath, LeaveAsync).AllowAnonymous();
    }

    /// <summary>Answers a form whose session has ended. The sign-in leads back to the page that had the form.</summary>
    internal static async Task RefuseFormAsync(HttpContext context)
    {
        var (form, _) = await AntiforgeryForm.ReadAsync(context);
        await AnswerAsync(
            context, StatusCodes.Status401Unauthorized, "Your session has ended, so nothing was changed. Sign in, and send the form again.",
            form[AntiforgeryForm.Source]);
    }

    /// <summary>A reader gets the form, to sign in as an operator.</summary>
    private static Task ShowAsync(HttpContext context)
    {
        if (context.RequestServices.GetRequiredService<DashboardAccess>().IsOpen || Viewer.Of(context).MayDrain)
        {
            context.Response.Redirect(OperatorPaths.GetWayBack(context, context.Request.Query[To]));
            return Task.CompletedTask;
        }

        return AnswerAsync(context, StatusCodes.Status200OK, null, context.Request.Query[To]);
    }

    private static async Task EnterAsync(HttpContext context)
    {
        var (form, isValid) = await AntiforgeryForm.ReadAsync(context);
        if (!isValid)
        {
            await AnswerAsync(
                context, StatusCodes.Status400BadRequest,
                "The form has expired. Enter the token again. Behind a load balancer, a sign-in with a token needs sticky sessions.", form[To]);
            return;
        }

        if (!context.RequestServices.GetRequiredService<SignInLimits>().TryAcquire(context.Connection.RemoteIpAddress))
        {
            context.Response.Headers.RetryAfter = SignInLimits.Window.TotalSeconds.ToString(CultureInfo.InvariantCulture);
            await AnswerAsync(context, StatusCodes.Status429TooManyRequests, "Too many sign-in attempts. Try again in a minute.", form[To]);
            return;
        }

        const string Scheme = CookieAuthenticationDefaults.AuthenticationScheme;
        var access = context.RequestServices.GetRequiredService<DashboardAccess>();
        var (user, fault) = access.SignIn(form["token"].ToString().Trim(), Scheme);
        if (user is null)
        {
            GatewayAudit.Refused(context, fault!);
            await AnswerAsync(context, StatusCodes.Status403Forbidden, fault, form[To]);
            return;
        }

        access.SignOut(context.User);
        await context.SignInAsync(Scheme, user);
        OperatorPage.Redirect(context, OperatorPaths.GetWayBack(context, form[To]));
    }

    private static async Task LeaveAsync(HttpContext context)
    {
        var (form, isValid) = await AntiforgeryForm.ReadAsync(context);
        var access = context.RequestServices.GetRequiredService<DashboardAccess>();
        if (isValid)
        {
            access.SignOut(context.User);
            await context.SignOutAsync();
        }
        else if (access.CallerOf(context.User) is not null)
        {
            await AntiforgeryForm.RefuseAsExpiredAsync(context, form);
            return;
        }
        else if (context.Request.Cookies.Keys.Where(name => name.StartsWith(CookiePrefix, StringComparison.Ordinal)).ToList() is [_, ..] cookies)
        {
            cookies.ForEach(context.Response.Cookies.Delete); // the form may be from a node where its cookie is still valid
            await AnswerAsync(
                context, StatusCodes.Status401Unauthorized,
                "This browser is signed out, but this node does not know the session. If another node has the session, a copy of its cookie "
                + "works for up to an hour. Behind a load balancer, a sign-in with a token needs sticky sessions.", to: null);
            return;
        }

        OperatorPage.Redirect(context, context.Request.PathBase + Path);
    }

    private static Task AnswerAsync(HttpContext context, int status, string? fault, string? to)
    {
        var page = new RazorComponentResult<SignInPage>(
            new Dictionary<string, object?> { ["Fault"] = fault, ["To"] = OperatorPaths.GetWayBack(context, to) })
        {
            StatusCode = status,
            PreventStreamingRendering = true,
        };
        return page.ExecuteAsync(context);
    }
}
