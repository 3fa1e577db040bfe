using Mesh.Administration;
using Mesh.Gateway.Configuration;
using Mesh.Gateway.Dashboard.Access;
using Mesh.Gateway.Dashboard.Forms;
using Mesh.Gateway.Http;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Mesh.Gateway.Dashboard.Hosting;

/// <summary>
/// The dashboard's routes in the gateway. The dashboard authorizes its users itself: a browser has no bearer token, and its
/// cookie is valid for nothing else.
/// </summary>
internal static class DashboardEndpoints
{
    private static readonly string[] Reading = [HttpMethods.Get, HttpMethods.Head];
    private static readonly string[] Sending = [HttpMethods.Post];

    internal static void AddMeshDashboard(this IServiceCollection services)
    {
        services.AddSingleton<DashboardHost>();
        services.TryAddSingleton<StateBrowser>(); // an embedded gateway already has that of its application
        services.TryAddSingleton<WorkServices>();
    }

    internal static void MapMeshDashboard(this WebApplication app)
    {
        app.MapMethods("/", Reading, RootAsync).AllowAnonymous();
        if (!app.Services.GetRequiredService<GatewayOptions>().Dashboard)
        {
            return;
        }

        IEndpointConventionBuilder[] own =
        [
            app.MapMethods(SignInPages.Path, [.. Reading, .. Sending], PassAsync),
            app.MapMethods(SignInPages.OutPath, Sending, PassAsync),
            .. OperatorPaths.Forms.Select(path => app.MapMethods(path, Sending, PassAsync)),
            .. OperatorPaths.All.Select(path => app.MapGet(path, PassAsync)),
            .. OperatorPaths.Forms.Append(SignInPages.OutPath).Except(OperatorPaths.All).Select(path => app.MapGet(path, RedirectToRoot)),
            app.MapMethods($"{Asset.Folder}{{name}}", Reading, PassAsync),
            app.Map("/_blazor/{**rest}", (RequestDelegate)PassAsync), // any method, because WebSockets over HTTP/2 do not begin with GET
        ];
        Array.ForEach(own, one => one.AllowAnonymous().WithMetadata(PageRoute.Instance));
        app.Lifetime.ApplicationStopping.Register(() => _ = app.Services.GetRequiredService<DashboardHost>().StopAsync());
    }

    private static Task RootAsync(HttpContext context) =>
        context.RequestServices.GetRequiredService<GatewayOptions>().Dashboard && IsBrowser(context.Request)
            ? PassAsync(context)
            : StateResponse.WriteAsync(context, RootDocument.Below(RootPath.Of(context)), GatewayJson.RelaxedEscaping.RootDocument);

    /// <summary>The browser shows the address of a form after an error, and a user may open that address again.</summary>
    private static Task RedirectToRoot(HttpContext context)
    {
        context.Response.Redirect(RootPath.Of(context));
        return Task.CompletedTask;
    }

    private static Task PassAsync(HttpContext context)
    {
        context.Response.OnStarting(() =>
        {
            context.Response.Headers.Vary = "Accept, Cookie";
            return Task.CompletedTask;
        });
        return context.RequestServices.GetRequiredService<DashboardHost>().AnswerAsync(context);
    }

    private static bool IsBrowser(HttpRequest request) =>
        request.Headers.Accept.Any(types => types?.Contains("text/html", StringComparison.OrdinalIgnoreCase) == true);
}
