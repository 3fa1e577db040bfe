using Mesh.Gateway.Access;
using Mesh.Gateway.Dashboard.Components;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Mesh.Gateway.Dashboard.Access;

/// <summary>Serves pages that show stored data. Like a <c>pbm</c> command for operators, each request is authorized and audited.</summary>
internal static class OperatorPage
{
    /// <summary>Checks the user, audits the read, and renders its result.</summary>
    /// <typeparam name="TPage">
    /// A component with the parameters <c>Model</c> and <c>Error</c>. The model is an <see cref="object"/> there, because the parameters of
    /// a component must be public, and the models are internal.
    /// </typeparam>
    /// <param name="context">The request.</param>
    /// <param name="command">Describes the read in the audit log.</param>
    /// <param name="read">Reads the data. With an error, the model has what the page can still show, such as the user's input.</param>
    internal static async Task ShowAsync<TPage>(
        HttpContext context, string command, Func<CancellationToken, Task<(object Model, PageError? Error)>> read)
        where TPage : IComponent
    {
        var access = context.RequestServices.GetRequiredService<DashboardAccess>();
        if (!access.Of(context.User).MayReadStoredData)
        {
            GatewayAudit.Refused(context, "the caller does not have the scope mesh.operator");
            await ShowErrorAsync(context, "Access denied", new(StatusCodes.Status403Forbidden, "forbidden", access.IsOpen
                ? "This page shows stored data, which is not available with mesh.gateway.anonymous = on, or without a token outside "
                    + "development. Use pbm, or configure tokens and sign in with a token that has the scope mesh.operator."
                : $"This page is for operators. To see it, {access.Of(context.User).OperatorHint}."));
            return;
        }

        var (action, auditError) = GatewayAudit.Begin(context, command);
        if (action is null)
        {
            await ShowErrorAsync(context, "Audit log unavailable", new(
                StatusCodes.Status503ServiceUnavailable, "not-audited", $"Nothing was read, because the request cannot be audited: {auditError}"));
            return;
        }

        (object Model, PageError? Error) result;
        try
        {
            result = await read(context.RequestAborted);
        }
        catch (Exception exception)
        {
            action.End(exception is OperationCanceledException ? "unfinished" : "failed", exception.GetType().Name);
            throw;
        }

        action.End(result.Error is null ? "done" : "failed", result.Error?.Code);
        await RenderAsync<TPage>(context, result.Error, new() { ["Model"] = result.Model });
    }

    /// <summary>Renders a page that has only a title and an error.</summary>
    internal static Task ShowErrorAsync(HttpContext context, string title, PageError error) =>
        RenderAsync<OperatorLayout>(context, error, new() { ["Title"] = title });

    /// <summary>Leads to a page, which the browser can then reload without sending a form again.</summary>
    internal static void Redirect(HttpContext context, string url)
    {
        context.Response.StatusCode = StatusCodes.Status303SeeOther;
        context.Response.Headers.Location = url;
    }

    /// <summary>Renders a page. The caller must have checked the user.</summary>
    internal static Task RenderAsync<TPage>(HttpContext context, PageError? error, Dictionary<string, object?> parameters)
        where TPage : IComponent
    {
        parameters["Error"] = error;
        var page = new RazorComponentResult<TPage>(parameters)
        {
            StatusCode = error?.Status ?? StatusCodes.Status200OK,
            PreventStreamingRendering = true,
        };
        return page.ExecuteAsync(context);
    }
}
