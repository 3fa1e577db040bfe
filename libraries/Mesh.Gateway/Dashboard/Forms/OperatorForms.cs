using Mesh.Gateway.Access;
using Mesh.Gateway.Dashboard.Access;
using Mesh.Gateway.Http;

namespace Mesh.Gateway.Dashboard.Forms;

/// <summary>Receives every form that changes something. It checks the form and its user, acts once, and leads to the result.</summary>
internal static class OperatorForms
{
    /// <summary>The field with the form's ID. Each form of each page has a new ID.</summary>
    public const string Id = "form-id";

    /// <param name="app">The dashboard.</param>
    /// <param name="path">One of <see cref="OperatorPaths.Forms"/>.</param>
    /// <param name="parse">Returns the change that a form asks for, or why the form is invalid. It changes nothing.</param>
    public static void MapForm(this IEndpointRouteBuilder app, string path, Func<HttpContext, IFormCollection, (Change?, PageError?)> parse) =>
        app.MapPost(path, context => AnswerAsync(context, parse));

    private static async Task AnswerAsync(HttpContext context, Func<HttpContext, IFormCollection, (Change?, PageError?)> parse)
    {
        var (form, isValid) = await AntiforgeryForm.ReadAsync(context);
        if (!isValid)
        {
            await AntiforgeryForm.RefuseAsExpiredAsync(context, form);
            return;
        }

        if (Viewer.Of(context) is { MayDrain: false } viewer)
        {
            GatewayAudit.Refused(context, "the caller does not have the scope mesh.operator");
            await AntiforgeryForm.RefuseAsync(context, form, "Access denied", new(
                StatusCodes.Status403Forbidden, "forbidden", $"Nothing was changed. Use pbm, or {viewer.OperatorHint}."));
            return;
        }

        var (runs, root) = (context.RequestServices.GetRequiredService<ActionRuns>(), RootPath.Of(context));
        var (change, error) = parse(context, form);
        if (change is null)
        {
            var source = OperatorPaths.GetWayBack(context, form[AntiforgeryForm.Source]);
            var page = source == root ? root + OperatorPaths.CreateUrl(OperatorPaths.Background) : source; // the live page shows no result
            OperatorPage.Redirect(context, OperatorPaths.AddResult(page, runs.Refuse(error!)));
            return;
        }

        var action = await runs.StartOnceAsync(context, $"{form[Id]}", change);
        await runs.WaitAsync(action, change.IsLong, context.RequestAborted);
        OperatorPage.Redirect(context, OperatorPaths.AddResult(root + change.ResultUrl, action));
    }
}
