using Mesh.Gateway.Dashboard.Access;
using Mesh.Gateway.Dashboard.Forms;
using Mesh.Gateway.Dashboard.Views;
using Mesh.Primitives;
using Mesh.Workflows;
using Microsoft.AspNetCore.Components;

namespace Mesh.Gateway.Dashboard.Background;

/// <summary>The pages that show background work: the counts, a list, and the pauses and settings of one row.</summary>
internal static class WorkPages
{
    /// <summary>Each item has its whole error, so the page groups fewer items than <c>pbm</c> does.</summary>
    public const int MaxGrouped = 1_000;

    private const int PageSize = 50;

    internal static void Map(IEndpointRouteBuilder app)
    {
        app.MapGet(OperatorPaths.Background, ShowOverviewAsync);
        app.MapGet(OperatorPaths.BackgroundList, ShowListAsync);
        app.MapGet(OperatorPaths.BackgroundSettings, ShowSettingsAsync);
    }

    /// <summary>A viewer gets the shared counts, without the texts that operators and the store have written.</summary>
    private static async Task ShowOverviewAsync(HttpContext context)
    {
        var (work, model) = (context.RequestServices.GetRequiredService<WorkServices>(), new WorkOverviewModel(Viewer.Of(context)));
        if (model.Viewer.MayReadStoredData)
        {
            await OperatorPage.ShowAsync<WorkOverviewPage>(context, "background status", ReadAsync);
            return;
        }

        if (work.FindBackground() is null)
        {
            await OperatorPage.RenderAsync<WorkOverviewPage>(context, PageErrors.NoStore, new() { ["Model"] = model });
            return;
        }

        var sharedChart = work.DrawJobsAsync(isFresh: false, context.RequestAborted); // concurrently, because both wait for a silent node
        var shared = (await work.Counts.Overview.GetAsync(context.RequestAborted)).Current;
        var notCounted = new PageError(
            StatusCodes.Status503ServiceUnavailable, "not-counted", "The work has not been counted. Reload the page, or sign in as an operator to see why.");
        await OperatorPage.RenderAsync<WorkOverviewPage>(
            context, shared is null ? notCounted : null, new() { ["Model"] = model with { Overview = shared, EndedJobs = await sharedChart } });

        async Task<(object, PageError?)> ReadAsync(CancellationToken cancellationToken)
        {
            var drawing = CatchAsync(context, async (_, token) => (await work.DrawJobsAsync(isFresh: true, token))!);
            var (overview, error) = await CatchAsync(context, (_, token) => work.Counts.Overview.CountAsync(token));
            var (changes, failure) = error is null
                ? await CatchAsync(context, (background, token) => background.ListLimitChangesAsync(token))
                : (null, error);
            var read = model with { Overview = overview, EndedJobs = (await drawing).Value, LimitChanges = changes ?? [] };
            if (failure is not null)
            {
                return (read, failure);
            }

            // The owner of a schedule can be unavailable, which must not hide the counts.
            var (schedules, scheduleError) = await CatchAsync(context, (background, token) => background.ListSchedulesAsync(token));
            return (read with { Schedules = schedules ?? [], ScheduleError = scheduleError }, null);
        }
    }

    private static Task ShowListAsync(HttpContext context) => ShowRowAsync<WorkListPage>(
        context,
        address => $"background show {address.Name} {EnumNames.Of(address.State)}{address.Options} --details",
        async address =>
        {
            var work = context.RequestServices.GetRequiredService<WorkServices>();
            var counting = CatchAsync(context, (_, token) => work.Reader.GetOverviewAsync(token, address.Name));
            var (page, error) = await CatchAsync(context, (background, token) => background.ListAsync(address.Filter, PageSize, address.After, token));
            page = page is null ? null : await RemoveImpossibleRetriesAsync(context, page);
            var model = new WorkListModel(address, Viewer.Of(context)) { Page = page };
            if (page is { Items.Count: > 0 } && address is { State: BackgroundState.Failed or BackgroundState.Retrying, Group: null, After: null })
            {
                var (errors, failure) = await CatchAsync(context, (_, token) => work.Reader.GroupErrorsAsync(address.Filter, MaxGrouped, token));
                model = model with { Errors = errors, GroupingFailure = failure?.Message };
            }

            var summary = (await counting).Value?.Summaries.FirstOrDefault(row => row.Kind == address.Kind.Value && row.Name == address.Name);
            return (model with { Summary = summary }, error);
        });

    /// <summary>Only a replay tells whether a failed instance can be retried. An instance that does not answer keeps the action.</summary>
    private static async Task<BackgroundPage> RemoveImpossibleRetriesAsync(HttpContext context, BackgroundPage page)
    {
        var operations = context.RequestServices.GetService<IWorkflowOperations>();
        var (items, _) = await CatchAsync(context, (_, token) => Task.WhenAll(page.Items.Select(async item =>
            item is { Kind: BackgroundItemKind.Workflow, State: BackgroundState.Failed, IsBlocked: false }
            && !await operations!.CanRetryAsync(item.Service, item.Key, token)
                ? item with { Actions = [BackgroundAction.Delete] }
                : item)));
        return page with { Items = items ?? page.Items };
    }

    private static Task ShowSettingsAsync(HttpContext context) => ShowRowAsync<WorkSettingsPage>(
        context,
        _ => "background list",
        async address =>
        {
            var (model, target) = (new WorkSettingsModel(address, Viewer.Of(context)), address.Kind.CreateTarget(address.Name));
            var (pauses, error) = await CatchAsync(context, (background, token) => background.ListPausesAsync(token));
            var own = pauses?.Where(pause => (pause.Target.Kind, pause.Target.Name) == (target.Kind, target.Name)).ToList();
            if (own is []) // a pause can outlive its service, and must still be resumable
            {
                (own, error) = await CatchAsync(context, async (_, _) =>
                {
                    await context.RequestServices.GetRequiredService<WorkServices>().Reader.ThrowIfUnknownAsync(address.Name, address.Kind.IsLimit);
                    return new List<BackgroundPause>();
                });
            }

            model = model with { Pauses = own };
            if (error is not null || !address.Kind.IsLimit)
            {
                return (model, error);
            }

            (var changes, error) = await CatchAsync(context, (background, token) => background.ListLimitChangesAsync(token));
            model = model with { Change = changes?.FirstOrDefault(change => change.Limit == address.Name) };
            if (error is null && context.RequestServices.GetService<IWorkflowOperations>() is { } operations)
            {
                (var status, error) = await CatchAsync(context, (_, token) => operations.GetLimitAsync(address.Name, 1, token));
                model = model with { Settings = status?.Settings };
            }

            return (model, error);
        });

    private static Task ShowRowAsync<TPage>(
        HttpContext context, Func<WorkAddress, string> getCommand, Func<WorkAddress, Task<(object Model, PageError? Error)>> read)
        where TPage : IComponent
    {
        var (address, error) = WorkAddress.Parse(context.Request.Query);
        return address is null
            ? ShowErrorAsync(context, error!)
            : OperatorPage.ShowAsync<TPage>(context, getCommand(address), _ => read(address));
    }

    internal static async Task<(T? Value, PageError? Error)> CatchAsync<T>(HttpContext context, Func<IMeshBackground, CancellationToken, Task<T>> read)
        where T : class
    {
        if (context.RequestServices.GetRequiredService<WorkServices>().FindBackground() is not { } background)
        {
            return (null, PageErrors.NoStore);
        }

        var clock = context.RequestServices.GetRequiredService<TimeProvider>();
        return await PageErrors.CatchAsync(token => read(background, token), clock, context.RequestAborted);
    }

    /// <summary>Shows why an address is invalid, with a link to the list from which the user came, if that is known.</summary>
    internal static Task ShowErrorAsync(HttpContext context, PageError error, string? listUrl = null) => OperatorPage.ShowErrorAsync(
        context,
        "The request has failed",
        error with { WayOn = listUrl is null ? ("Background work", WorkAddress.OverviewUrl) : ("Back to the list", listUrl) });
}

/// <summary>What the page "Background work" shows. The overview is null if it could not be read.</summary>
internal sealed record WorkOverviewModel(Viewer Viewer)
{
    public BackgroundOverview? Overview { get; init; }

    public Chart? EndedJobs { get; init; }

    public IReadOnlyList<LimitChange> LimitChanges { get; init; } = [];

    /// <summary>Empty for a viewer, whose requests must not cause a call for each schedule.</summary>
    public IReadOnlyList<BackgroundSchedule> Schedules { get; init; } = [];

    public PageError? ScheduleError { get; init; }
}

/// <summary>What the page of a list shows. The parts that were not read are null.</summary>
internal sealed record WorkListModel(WorkAddress Address, Viewer Viewer)
{
    public BackgroundSummary? Summary { get; init; }

    public BackgroundPage? Page { get; init; }

    public BackgroundErrors? Errors { get; init; }

    /// <summary>Why the errors could not be grouped; null if nothing has failed.</summary>
    public string? GroupingFailure { get; init; }

    /// <summary>Returns null for an unknown count. Work changes between the count and the list, so the list decides where it can.</summary>
    public BackgroundCount? GetCount(BackgroundState state)
    {
        var count = Summary?.Counts[state];
        if (state != Address.State || Page is not { } page)
        {
            return count;
        }

        var isWhole = !Address.IsFiltered && Address.After is null && page.ContinuationToken is null;
        return isWhole || page.Items.Count > count?.Value ? new() { Value = page.Items.Count, IsCapped = !isWhole } : count;
    }
}

/// <summary>What the page for the pauses and settings of a row shows. The parts that were not read are null.</summary>
internal sealed record WorkSettingsModel(WorkAddress Address, Viewer Viewer)
{
    public IReadOnlyList<BackgroundPause>? Pauses { get; init; }

    /// <summary>The settings that a limit has now, in words.</summary>
    public string? Settings { get; init; }

    public LimitChange? Change { get; init; }
}
