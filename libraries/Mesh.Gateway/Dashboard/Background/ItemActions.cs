using Mesh.Administration;
using Mesh.Gateway.Dashboard.Access;

namespace Mesh.Gateway.Dashboard.Background;

/// <summary>Runs, retries or deletes items of a list. Asks first, and audits each action before it begins.</summary>
internal static class ItemActions
{
    /// <summary>After this time, the response shows the progress instead of the result.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    internal static void Map(IEndpointRouteBuilder app)
    {
        app.MapPost(OperatorPaths.BackgroundAction, AnswerAsync);
        app.MapPost(OperatorPaths.BackgroundStop, StopAsync);
    }

    private static async Task AnswerAsync(HttpContext context)
    {
        if (await WorkForms.ReadAsync(context) is not { } form)
        {
            return;
        }

        var (address, addressError) = WorkAddress.Parse(context.Request.Query);
        var (request, error) = address is null ? (null, addressError) : ItemRequest.Parse(address, form);
        if (request is null || context.RequestServices.GetRequiredService<WorkServices>().FindBackground() is null)
        {
            await WorkForms.ShowErrorAsync(context, error ?? WorkPageErrors.NoStore);
            return;
        }

        await (form["confirmed"] == "yes" ? StartAsync(context, request) : ConfirmAsync(context, request));
    }

    private static async Task ConfirmAsync(HttpContext context, ItemRequest request)
    {
        var changer = context.RequestServices.GetRequiredService<WorkServices>().Changer;
        var (count, error) = await WorkPageErrors.CatchAsync(
            token => changer.RunAsync(request.Action, request.Filter, pacer: null, onlyCounts: true, token).LastAsync(token).AsTask(),
            context.RequestServices.GetRequiredService<TimeProvider>(),
            context.RequestAborted);

        // A backlog that is too large to count in time is the one that most needs the action.
        await (error is null or { Code: "timeout" }
            ? OperatorPage.RenderAsync<ConfirmationPage>(context, error: null, new() { ["Model"] = new ConfirmationModel(request, count) })
            : WorkForms.ShowErrorAsync(context, error));
    }

    private static async Task StartAsync(HttpContext context, ItemRequest request)
    {
        if (await WorkForms.BeginAuditAsync(context, request.Command) is not { } audited)
        {
            return;
        }

        var services = context.RequestServices;
        var changer = services.GetRequiredService<WorkServices>().Changer;
        var pacer = request.Rate is { } rate ? new CommandPacer(rate, services.GetRequiredService<TimeProvider>()) : null;
        var run = services.GetRequiredService<WorkRuns>().TryStart(
            request.Action, request.Filter, token => changer.RunAsync(request.Action, request.Filter, pacer, onlyCounts: false, token), audited);
        if (run is null)
        {
            audited.End("failed", "busy");
            await WorkForms.ShowErrorAsync(context, new(
                StatusCodes.Status429TooManyRequests,
                "busy",
                $"Nothing was changed, because {WorkRuns.MaxActive} actions are in progress on this node. Wait for one to end, or stop one."));
            return;
        }

        await RedirectAsync(context, request.Address.ListUrl, run);
    }

    private static async Task StopAsync(HttpContext context)
    {
        if (await WorkForms.ReadAsync(context) is not { } form)
        {
            return;
        }

        var (id, runs) = ($"{form["run"]}", context.RequestServices.GetRequiredService<WorkRuns>());
        if (Array.Find(await runs.ListAsync(id), known => known.Id == id) is not { } run)
        {
            await WorkForms.ShowErrorAsync(context, new(
                StatusCodes.Status404NotFound, "unknown-action", "The action is unknown, or the node that runs it does not answer."));
            return;
        }

        if (await WorkForms.BeginAuditAsync(context, $"background stop ({run.Notice.Text})") is { } audited)
        {
            var isConfirmed = Array.Exists(await runs.ListAsync(id, stops: true), known => known.Id == id);
            audited.End(isConfirmed ? "done" : "unfinished", null);
            await RedirectAsync(context, WorkAddress.OverviewUrl, run);
        }
    }

    private static async Task RedirectAsync(HttpContext context, string url, WorkRun run)
    {
        await run.Ended.WaitAsync(MaxWait, context.RequestServices.GetRequiredService<TimeProvider>(), context.RequestAborted)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        WorkForms.Redirect(context, url, run);
    }
}

/// <summary>What the confirmation shows. The count is null if the items could not be counted in time.</summary>
internal sealed record ConfirmationModel(ItemRequest Request, BackgroundActionResult? Count);
