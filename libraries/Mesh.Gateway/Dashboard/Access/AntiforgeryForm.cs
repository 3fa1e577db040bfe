using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Http.Features;

namespace Mesh.Gateway.Dashboard.Access;

/// <summary>Reads the forms of the dashboard's own pages.</summary>
internal static class AntiforgeryForm
{
    private const long MaxBytes = 16 * 1024;

    /// <summary>Returns the form; or null when it did not come from a page of the dashboard, and the response has been written.</summary>
    internal static async Task<IFormCollection?> ValidateAndReadAsync(HttpContext context, long maxBytes = MaxBytes)
    {
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } size)
        {
            size.MaxRequestBodySize = maxBytes;
        }

        if (!await context.RequestServices.GetRequiredService<IAntiforgery>().IsRequestValidAsync(context))
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
            await context.Response.WriteAsync(
                "The form has expired, or it did not come from this node. Reload the page and try again. Behind a load balancer, use "
                + "WithDashboardPolicies and share the application's Data Protection keys, or use sticky sessions.",
                context.RequestAborted);
            return null;
        }

        return await context.Request.ReadFormAsync(context.RequestAborted);
    }
}
