using System.Globalization;
using System.Text.Json;
using Mesh.Administration;
using Mesh.Gateway.Dashboard.Access;
using Mesh.Workflows;

namespace Mesh.Gateway.Dashboard.Workflows;

/// <summary>The pages that show workflows: the instances of a workflow, and one instance.</summary>
internal static class WorkflowPages
{
    private const int PageSize = 50;

    internal static PageError NoWorkflows { get; } =
        new(StatusCodes.Status404NotFound, "no-workflows", "This node has no workflow. Open the dashboard of a node that has the workflow.");

    internal static void Map(IEndpointRouteBuilder app)
    {
        app.MapGet(OperatorPaths.WorkflowList, ShowListAsync);
        app.MapGet(OperatorPaths.WorkflowInstance, ShowInstanceAsync);
        app.MapGet(OperatorPaths.WorkflowLimit, LimitPages.ShowAsync);
    }

    internal static PageError CreateNotFound(InstanceAddress address) => new(
        StatusCodes.Status404NotFound,
        "not-started",
        WorkflowErrors.DescribeMissing(address.Service, address.Key));

    private static Task ShowListAsync(HttpContext context)
    {
        var operations = context.RequestServices.GetService<IWorkflowOperations>();
        var work = context.RequestServices.GetService<IInstanceWork>();
        var (address, services) = (InstanceListAddress.Parse(context.Request.Query), operations?.Services ?? []);
        var model = new InstanceListModel(
            address with { Service = address.Service ?? (services is [var first, ..] ? first : null) }, services)
        {
            Limits = operations?.Limits ?? [],
        };
        return OperatorPage.ShowAsync<InstanceListPage>(context, model.Address.Command, token => ReadListAsync(operations, work, model, token));
    }

    private static Task ShowInstanceAsync(HttpContext context)
    {
        var operations = context.RequestServices.GetService<IWorkflowOperations>();
        var work = context.RequestServices.GetService<IInstanceWork>();
        var model = new InstanceModel(InstanceAddress.Parse(context.Request.Query), Viewer.Of(context).MayManageBackground);
        return OperatorPage.ShowAsync<InstancePage>(context, model.Address.Command, token => ReadInstanceAsync(operations, work, model, token));
    }

    private static async Task<(object, PageError?)> ReadListAsync(
        IWorkflowOperations? operations, IInstanceWork? work, InstanceListModel model, CancellationToken cancellationToken)
    {
        var address = model.Address;
        if (operations is null || address.Service is not { } service)
        {
            return (model, NoWorkflows);
        }

        try
        {
            var counts = await Task.WhenAll(
                WorkflowText.Phases.Select(async phase => (phase, await operations.CountAsync(service, phase, cancellationToken))));
            model = model with { Counts = counts, Phase = WorkflowText.FindPhase(address.Phase) };
            if (address.Phase == InstanceListAddress.Retrying)
            {
                var retrying = await operations.ListRetryingAsync(service, address.Prefix, PageSize, address.After, cancellationToken);
                return (model with { Instances = retrying, Items = await FindItemsAsync(work, service, retrying, cancellationToken) }, null);
            }

            if (address.Phase is not null && model.Phase is null)
            {
                var names = string.Join(", ", WorkflowText.Phases.Select(WorkflowText.GetName));
                return (model, new(StatusCodes.Status400BadRequest, "invalid-query", $"The phase is \"{address.Phase}\"; it must be one of these: {names}."));
            }

            var page = await operations.ListAsync(service, model.Phase, address.Prefix, PageSize, address.After, cancellationToken);
            return (model with { Instances = page, Items = await FindItemsAsync(work, service, page, cancellationToken) }, null);
        }
        catch (MeshException exception)
        {
            return (model, PageErrors.From(exception));
        }
    }

    /// <summary>Reads one instance after the other, so that a page takes only one connection to the store.</summary>
    private static async Task<Dictionary<string, BackgroundItem?>> FindItemsAsync(
        IInstanceWork? work, string service, MeshQueryPage<WorkflowInfo> page, CancellationToken cancellationToken)
    {
        var found = new Dictionary<string, BackgroundItem?>();
        foreach (var (key, info) in page.Items)
        {
            if (work is not null && info.Phase is WorkflowPhase.Running or WorkflowPhase.Blocked)
            {
                found[key] = await work.FindAsync(service, key, cancellationToken);
            }
        }

        return found;
    }

    private static async Task<(object, PageError?)> ReadInstanceAsync(
        IWorkflowOperations? operations, IInstanceWork? work, InstanceModel model, CancellationToken cancellationToken)
    {
        var (service, key) = model.Address;
        if (operations is null || model.Address.Error is not null)
        {
            return (model, model.Address.Error ?? NoWorkflows);
        }

        if (!long.TryParse(model.Address.After ?? "0", NumberStyles.None, CultureInfo.InvariantCulture, out var after))
        {
            return (model, new(StatusCodes.Status400BadRequest, "invalid-query", "The parameter \"after\" must be the number of an event."));
        }

        try
        {
            var status = await operations.GetStatusAsync(service, key, cancellationToken);
            if (status.Phase == WorkflowPhase.NotStarted)
            {
                return (model, CreateNotFound(model.Address));
            }

            var canRetry = status is { EndedAt: not null, Error: not null } && await operations.CanRetryAsync(service, key, cancellationToken);
            model = model with { Status = status, CanRetry = canRetry };
            if (work is not null && status.Phase == WorkflowPhase.Running)
            {
                model = model with { Item = await work.FindAsync(service, key, cancellationToken) };
            }

            var events = await operations.GetHistoryAsync(service, key, after, PageSize, cancellationToken);

            // A page of large values is shorter than its limit, so its length does not show whether it is the last page.
            var hasMore = events.Count > 0 && (await operations.GetHistoryAsync(service, key, events[^1].Number, 1, cancellationToken)).Count > 0;
            return (model with { History = events, HasMoreHistory = hasMore }, null);
        }
        catch (MeshException exception)
        {
            return (model, PageErrors.From(exception));
        }
    }
}

/// <summary>What the page of instances shows. The parts that could not be read are null.</summary>
internal sealed record InstanceListModel(InstanceListAddress Address, IReadOnlyList<string> Services)
{
    public IReadOnlyList<string> Limits { get; init; } = [];

    /// <summary>The selected phase; null for all phases.</summary>
    public WorkflowPhase? Phase { get; init; }

    public IReadOnlyList<(WorkflowPhase Phase, long Count)>? Counts { get; init; }

    public MeshQueryPage<WorkflowInfo>? Instances { get; init; }

    /// <summary>The finer states of the instances that have not ended, by key.</summary>
    public Dictionary<string, BackgroundItem?> Items { get; init; } = [];
}

/// <summary>What the page of one instance shows. The parts that could not be read are null.</summary>
internal sealed record InstanceModel(InstanceAddress Address, bool MayManage)
{
    public WorkflowStatus<JsonElement?>? Status { get; init; }

    /// <summary>The finer state of an instance in the phase Running.</summary>
    public BackgroundItem? Item { get; init; }

    public IReadOnlyList<WorkflowEvent>? History { get; init; }

    public bool HasMoreHistory { get; init; }

    public bool CanRetry { get; init; }
}
