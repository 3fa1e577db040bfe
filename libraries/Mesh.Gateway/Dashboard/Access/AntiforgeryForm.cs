using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Http.Features;

namespace Mesh.Gateway.Dashboard.Access;

/// <summary>Reads the forms of the dashboard's own pages.</summary>
internal static class AntiforgeryForm
{
    /// <summary>The field with the page that has the form.</summary>
    internal const string Source = "from";

    private const long MaxBytes = 16 * 1024;

    /// <summary>Enough for a page of selected items with the longest keys.</summary>
    private const long MaxOperatorBytes = 512 * 1024;

    /// <summary>Returns the fields, which are empty if the request has no readable form, and whether they came from a page of the dashboard.</summary>
    internal static async Task<(IFormCollection Form, bool IsValid)> ReadAsync(HttpContext context)
    {
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } size)
        {
            size.MaxRequestBodySize = Viewer.Of(context).MayDrain ? MaxOperatorBytes : MaxBytes;
        }

        try
        {
            var form = context.Request.HasFormContentType ? await context.Request.ReadFormAsync(context.RequestAborted) : FormCollection.Empty;
            return (form, await context.RequestServices.GetRequiredService<IAntiforgery>().IsRequestValidAsync(context));
        }
        catch (Exception exception) when (exception is InvalidDataException or IOException)
        {
            return (FormCollection.Empty, false);
        }
    }

    /// <summary>Shows that a form was refused, with a link to the page that had the form.</summary>
    internal static Task RefuseAsync(HttpContext context, IFormCollection form, string title, PageError error) => OperatorPage.ShowErrorAsync(
        context, title, error with { WayOn = ("Open the page of the form again", OperatorPaths.GetWayBack(context, form[Source])) });

    internal static Task RefuseAsExpiredAsync(HttpContext context, IFormCollection form) => RefuseAsync(context, form, "The form has expired", new(
        StatusCodes.Status400BadRequest,
        "form-expired",
        "Nothing was changed, because the form is from an earlier session or from another node. Behind a load balancer, use "
        + "WithDashboardPolicies and share the application's Data Protection keys, or use sticky sessions."));
}
