using Mesh.Gateway.Dashboard.Access;

namespace Mesh.Gateway.Dashboard.Background;

/// <summary>Pauses and resumes work, changes and resets limits, and triggers schedules. Audits each change before it is made.</summary>
internal static class ControlActions
{
    internal static void Map(IEndpointRouteBuilder app) => app.MapPost(OperatorPaths.BackgroundControl, AnswerAsync);

    private static async Task AnswerAsync(HttpContext context)
    {
        if (await WorkForms.ReadAsync(context) is not { } form)
        {
            return;
        }

        var (request, invalid) = ControlRequest.Parse(context.Request.Query, form);
        await (request is null ? WorkForms.ShowErrorAsync(context, invalid!) : RunAsync(context, request, WorkAddress.OverviewUrl));
    }

    /// <summary>Makes a change, and leads to the page that shows its result. The caller must have checked the form and the user.</summary>
    internal static async Task RunAsync(HttpContext context, ControlRequest request, string resultUrl)
    {
        var services = context.RequestServices;
        if (services.GetRequiredService<WorkServices>().FindBackground() is not { } background)
        {
            await WorkForms.ShowErrorAsync(context, WorkPageErrors.NoStore);
            return;
        }

        if (await WorkForms.BeginAuditAsync(context, request.Command) is not { } audited)
        {
            return;
        }

        var by = services.GetRequiredService<DashboardAccess>().Of(context.User).Name;
        (BackgroundChange? Change, PageError? Error) result;
        try
        {
            // A closed tab does not cancel the change, so that the audit log gets its outcome.
            result = await WorkPageErrors.CatchAsync(
                token => request.RunAsync(background, by, token), services.GetRequiredService<TimeProvider>(), CancellationToken.None);
        }
        catch (Exception exception)
        {
            audited.End("failed", exception.GetType().Name);
            throw;
        }

        if (result.Error is { } error)
        {
            var isInDoubt = error.Code == "timeout";
            audited.End(isInDoubt ? "unfinished" : "failed", error.Code);
            await WorkForms.ShowErrorAsync(context, isInDoubt ? error with { Message = $"{error.Message} The change may still be stored." } : error);
            return;
        }

        audited.End("done", null);
        var notice = WorkNotice.ForChange(request.Describe(result.Change!), result.Change!);
        WorkForms.Redirect(context, resultUrl, services.GetRequiredService<WorkRuns>().Keep(notice));
    }
}
