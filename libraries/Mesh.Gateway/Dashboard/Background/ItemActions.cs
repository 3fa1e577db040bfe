using Mesh.Administration;
using Mesh.Gateway.Dashboard.Access;
using Mesh.Gateway.Dashboard.Forms;
using Mesh.Primitives;

namespace Mesh.Gateway.Dashboard.Background;

/// <summary>Runs, retries or deletes items of a list after a confirmation, and stops such an action.</summary>
internal static class ItemActions
{
    internal static void Map(IEndpointRouteBuilder app)
    {
        app.MapGet(OperatorPaths.BackgroundAction, ConfirmAsync);
        app.MapForm(OperatorPaths.BackgroundAction, Parse);
        app.MapForm(OperatorPaths.BackgroundStop, ParseStop);
    }

    private static Task ConfirmAsync(HttpContext context)
    {
        var (request, invalid) = ItemRequest.Parse(context.Request.Query, form: null);
        if (request is not { Address: var address })
        {
            return WorkPages.ShowErrorAsync(context, invalid!, WorkAddress.Parse(context.Request.Query).Address?.ListUrl);
        }

        var work = context.RequestServices.GetRequiredService<WorkServices>();
        var command = $"background show {address.Name} {EnumNames.Of(address.State)}{address.Options}";
        return OperatorPage.ShowAsync<ConfirmationPage>(context, command, async _ =>
        {
            var (model, error) = await WorkPages.CatchAsync(context, (_, token) => ReadAsync(work, request with { AsOf = work.Now }, token));

            // A backlog that is too large to count in time is the one that most needs the action.
            return error is { Code: "timeout" } && request.Picks is null
                ? (new ConfirmationModel(request with { AsOf = work.Now }, Count: null, []), null)
                : (model ?? new(request, Count: null, []), error);
        });
    }

    private static async Task<ConfirmationModel> ReadAsync(WorkServices work, ItemRequest request, CancellationToken cancellationToken)
    {
        if (request.Picks is not { } picks)
        {
            var counts = work.Changer.RunAsync(request.Action, request.Filter, pacer: null, onlyCounts: true, cancellationToken);
            return new(request, await counts.LastAsync(cancellationToken), []);
        }

        var page = request.Address.After is { } token ? WorkPosition.Parse(token) : null;
        var items = await work.Reader.ScanAsync(request.Filter, page, BackgroundReader.ScanPageSize, warnings: [], cancellationToken)
            .Take(BackgroundReader.MaxRead)
            .Select(entry => entry.Item)
            .OfType<BackgroundItem>()
            .Where(item => item.Actions.Contains(request.Action))
            .Take(picks.Length)
            .ToListAsync(cancellationToken);
        return new(request, new() { Matched = items.Count }, items);
    }

    private static (Change?, PageError?) Parse(HttpContext context, IFormCollection form)
    {
        var (request, error) = ItemRequest.Parse(context.Request.Query, form);
        var work = context.RequestServices.GetRequiredService<WorkServices>();
        if (request is null || work.FindBackground() is null)
        {
            return (null, error ?? PageErrors.NoStore);
        }

        var pacer = request.Rate is { } rate ? new CommandPacer(rate, context.RequestServices.GetRequiredService<TimeProvider>()) : null;
        var resultUrl = (request.Address with { After = null }).ListUrl;
        return (new(request.Command, resultUrl, (report, token) => RunAsync(work.Changer, request, pacer, report, token)) { IsLong = true }, null);
    }

    private static async Task<ChangeResult> RunAsync(
        BackgroundChanger changer, ItemRequest request, CommandPacer? pacer, Action<DashboardNotice> report, CancellationToken cancellationToken)
    {
        var (action, filter, result) = (request.Action, request.Filter, new BackgroundActionResult());
        try
        {
            await foreach (var current in changer.RunAsync(action, filter, pacer, onlyCounts: false, cancellationToken))
            {
                report(WorkNotice.ForProgress(action, filter, result = current));
            }
        }
        catch (OperationCanceledException)
        {
            return End("The action was stopped.", "unfinished", $"stopped after {result.Changed} of {result.Matched}");
        }
        catch (MeshException exception)
        {
            // A store that has not answered may still have made the last change.
            var outcome = PageErrors.From(exception).Status == StatusCodes.Status503ServiceUnavailable ? "unfinished" : "failed";
            return End(exception.Message, outcome, $"{exception.Code} after {result.Changed} of {result.Matched}");
        }

        return result is { Matched: 0, Kept: 0 }
            ? ChangeResult.From(new(
                StatusCodes.Status409Conflict, "changed", "Nothing was changed, because the confirmed items have left their state."))
            : End(null, result.Failed > 0 ? "failed" : result.HasMore ? "unfinished" : "done", $"changed {result.Changed} of {result.Matched}");

        ChangeResult End(string? interruption, string outcome, string detail) =>
            new(WorkNotice.ForResult(action, filter, result, interruption), outcome, detail);
    }

    private static (Change?, PageError?) ParseStop(HttpContext context, IFormCollection form)
    {
        var (id, runs) = ($"{form["run"]}", context.RequestServices.GetRequiredService<ActionRuns>());
        return (new($"background stop {id}", WorkAddress.OverviewUrl, (_, token) => StopAsync(token)), null);

        async Task<ChangeResult> StopAsync(CancellationToken cancellationToken)
        {
            var before = await runs.FindAsync(id, stops: true);
            Change.ThrowUnless(before is not { IsActive: false }, $"the action had already ended. {before?.Text.TrimEnd('.')}");
            return await runs.WaitAsync(id, isLong: false, cancellationToken) is { IsActive: false } after
                ? new(after, Detail: before?.Text)
                : ChangeResult.From(
                    new(StatusCodes.Status404NotFound, "unknown-action", "The action is unknown, or the node that runs it does not answer."),
                    "unfinished");
        }
    }
}

/// <summary>What the confirmation shows. The count is null if the items could not be counted in time. Only a selection has items.</summary>
internal sealed record ConfirmationModel(ItemRequest Request, BackgroundActionResult? Count, IReadOnlyList<BackgroundItem> Items);
