using Mesh.Gateway.Dashboard.Access;
using Mesh.Gateway.Dashboard.Forms;

namespace Mesh.Gateway.Dashboard.Background;

/// <summary>Pauses and resumes work, changes and resets limits, and triggers schedules.</summary>
internal static class ControlActions
{
    internal static void Map(IEndpointRouteBuilder app) => app.MapForm(OperatorPaths.BackgroundControl, Parse);

    private static (Change?, PageError?) Parse(HttpContext context, IFormCollection form)
    {
        var (request, error) = ControlRequest.Parse(context.Request.Query, form);
        if (request is null || context.RequestServices.GetRequiredService<WorkServices>().FindBackground() is not { } background)
        {
            return (null, error ?? PageErrors.NoStore);
        }

        var by = Viewer.Of(context).Name;
        return (new(request.Command, WorkAddress.OverviewUrl, (_, token) => RunAsync(token)), null);

        async Task<ChangeResult> RunAsync(CancellationToken cancellationToken)
        {
            var change = await request.RunAsync(background, by, cancellationToken);
            return new(WorkNotice.ForChange(request.Describe(change), change), Detail: change.IsChanged ? null : "nothing was changed");
        }
    }
}
