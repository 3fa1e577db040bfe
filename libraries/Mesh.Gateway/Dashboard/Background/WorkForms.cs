using Mesh.Administration;
using Mesh.Gateway.Access;
using Mesh.Gateway.Dashboard.Access;
using Mesh.Gateway.Http;

namespace Mesh.Gateway.Dashboard.Background;

/// <summary>The steps that all changes of background work share. A method that returns null has written the response.</summary>
internal static class WorkForms
{
    /// <summary>Enough for a page of selected items with the longest keys.</summary>
    private const long MaxBytes = 512 * 1024;

    /// <summary>Returns the form, if it came from a page of the dashboard and from an operator.</summary>
    public static async Task<IFormCollection?> ReadAsync(HttpContext context)
    {
        if (await AntiforgeryForm.ValidateAndReadAsync(context, MaxBytes) is not { } form)
        {
            return null;
        }

        var viewer = context.RequestServices.GetRequiredService<DashboardAccess>().Of(context.User);
        if (viewer.MayManageBackground)
        {
            return form;
        }

        GatewayAudit.Refused(context, "the caller does not have the scope mesh.operator");
        await OperatorPage.ShowErrorAsync(context, "Access denied", new(
            StatusCodes.Status403Forbidden,
            "forbidden",
            $"Nothing was changed. Use pbm background, or {viewer.OperatorHint}."));
        return null;
    }

    /// <summary>Records a change before it is made.</summary>
    public static async Task<AuditedAction?> BeginAuditAsync(HttpContext context, string command)
    {
        var (action, auditError) = GatewayAudit.Begin(context, command);
        if (action is null)
        {
            await ShowErrorAsync(context, new(
                StatusCodes.Status503ServiceUnavailable, "not-audited", $"Nothing was changed, because the action cannot be audited: {auditError}"));
        }

        return action;
    }

    public static Task ShowErrorAsync(HttpContext context, PageError error) => OperatorPage.RenderAsync<Components.OperatorLayout>(
        context, error, new() { ["Title"] = "The request has failed", ["Parent"] = ("Background work", WorkAddress.OverviewUrl) });

    /// <summary>Leads to a page that shows the result. After a redirect, reloading the page does not repeat the change.</summary>
    public static void Redirect(HttpContext context, string url, WorkRun run)
    {
        context.Response.StatusCode = StatusCodes.Status303SeeOther;
        context.Response.Headers.Location = RootPath.Of(context) + AddResult(url, run);
    }

    public static string AddResult(string url, WorkRun run) =>
        $"{url}{(url.Contains('?', StringComparison.Ordinal) ? '&' : '?')}result={Uri.EscapeDataString(run.Id)}";
}
