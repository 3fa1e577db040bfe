using System.Globalization;
using System.Text;
using Mesh.Gateway.Access;
using Mesh.Gateway.Dashboard.Components;
using Mesh.Gateway.Http;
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

    internal static void Map(IEndpointRouteBuilder app)
    {
        app.MapGet(Path, ShowAsync).AllowAnonymous();
        app.MapPost(Path, EnterAsync).AllowAnonymous();
        app.MapPost(OutPath, LeaveAsync).AllowAnonymous();
    }

    private static Task ShowAsync(HttpContext context)
    {
        var access = context.RequestServices.GetRequiredService<DashboardAccess>();
        if (access.Of(context.User).MayLook)
        {
            context.Response.Redirect(RootPath.Of(context));
            return Task.CompletedTask;
        }

        return AnswerAsync(context, StatusCodes.Status200OK, null, context.Request.Query[To]);
    }

    private static async Task EnterAsync(HttpContext context)
    {
        if (await AntiforgeryForm.ValidateAndReadAsync(context) is not { } form)
        {
            return;
        }

        if (!context.RequestServices.GetRequiredService<SignInLimits>().TryAcquire(context.Connection.RemoteIpAddress))
        {
            context.Response.Headers.RetryAfter = SignInLimits.Window.TotalSeconds.ToString(CultureInfo.InvariantCulture);
            await AnswerAsync(context, StatusCodes.Status429TooManyRequests, "Too many sign-in attempts. Try again in a minute.", form[To]);
            return;
        }

        const string Scheme = CookieAuthenticationDefaults.AuthenticationScheme;
        var (user, fault) = context.RequestServices.GetRequiredService<DashboardAccess>().SignIn(form["token"].ToString().Trim(), Scheme);
        if (user is null)
        {
            GatewayAudit.Refused(context, fault!);
            await AnswerAsync(context, StatusCodes.Status403Forbidden, fault, form[To]);
            return;
        }

        await context.SignInAsync(Scheme, user);
        Go(context, WayBack(context, form[To]));
    }

    private static async Task LeaveAsync(HttpContext context)
    {
        if (await AntiforgeryForm.ValidateAndReadAsync(context) is not null)
        {
            await context.SignOutAsync();
            Go(context, context.Request.PathBase + Path);
        }
    }

    private static void Go(HttpContext context, string where)
    {
        context.Response.StatusCode = StatusCodes.Status303SeeOther;
        context.Response.Headers.Location = where;
    }

    /// <summary>Returns the address if it is within the dashboard, or else the dashboard's root: this prevents open redirects.</summary>
    private static string WayBack(HttpContext context, string? to)
    {
        var root = RootPath.Of(context);
        var path = to?.Split('?')[0];
        var isPage = path == root || OperatorPaths.All.Any(page => path == root + page[1..]);
        return isPage ? string.Concat(to!.EnumerateRunes().Select(Escape)) : root;
    }

    /// <summary>Leaves what a URL may have as it is. Kestrel throws on a header with anything else.</summary>
    private static string Escape(Rune letter) => letter.Value is > ' ' and <= '~' ? $"{letter}" : Uri.EscapeDataString($"{letter}");

    private static Task AnswerAsync(HttpContext context, int status, string? fault, string? to)
    {
        var page = new RazorComponentResult<SignInPage>(
            new Dictionary<string, object?> { ["Fault"] = fault, ["To"] = WayBack(context, to) })
        {
            StatusCode = status,
            PreventStreamingRendering = true,
        };
        return page.ExecuteAsync(context);
    }
}
