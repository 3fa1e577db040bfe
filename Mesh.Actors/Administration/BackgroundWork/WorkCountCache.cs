using Mesh.Background;
using Mesh.Membership;
using Mesh.Storage;
using Mesh.Storage.Queries;
using Mesh.Telemetry;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary>The counts of background work that a node's metrics, alarms, dashboard and commands share. Thread-safe.</summary>
/// <remarks>
/// Each part is counted only while it has a reader. The alarm for parked messages always reads <see cref="Services"/>, and must not make
/// an idle node read reminders or ask its peers. The components are resolved on use, because they can depend on the node's metrics.
/// </remarks>
internal sealed class WorkCountCache
{
    private readonly IServiceProvider _provider;
    private readonly NodeContext _node;
    private readonly WorkStore _store;
    private readonly SweepTakeovers _takeovers;
    private readonly Func<MeshView> _getView;

    public WorkCountCache(IServiceProvider provider, NodeContext node, WorkStore store, SweepTakeovers takeovers, Func<MeshView> getView)
    {
        (_provider, _node, _store, _takeovers, _getView) = (provider, node, store, takeovers, getView);
        Overview = new(
            token => provider.GetRequiredService<IMeshBackground>().GetOverviewAsync(token),
            node.Clock,
            why => node.ThrottledLog.Of("background count").BackgroundCountFailed(why));
        Services = new(CountServicesAsync, node.Clock);
        Workflows = new(CountWorkflowsAsync, node.Clock);
        EndedJobs = new(CountEndedJobsAsync, node.Clock);
    }

    /// <summary>The six states of each service, workflow and limit.</summary>
    public CachedCount<BackgroundOverview> Overview { get; }

    /// <summary>The backlog of each service that has messages or reminders.</summary>
    public CachedCount<IReadOnlyList<Backlog>> Services { get; }

    /// <summary>The backlogs of this node's workflows.</summary>
    public CachedCount<WorkflowCounts> Workflows { get; }

    /// <summary>The jobs that each node has recently ended.</summary>
    public CachedCount<IReadOnlyList<NodeAnswer<JobHistory>>> EndedJobs { get; }

    /// <summary>Returns the recent backlogs of the services that this node sweeps. Usually, a single node sweeps a service.</summary>
    public IEnumerable<Backlog> PeekSwept()
    {
        var view = _getView();
        string[] swept = [.. view.Self?.Services.Where(name => SweepRules.IsFirst(name, _node.Name, view) || _takeovers.IsActive(name)) ?? []];
        return swept.Length > 0 && _store.IsOpen && Services.Peek().Value is { } counts
            ? swept.Select(service => counts.FirstOrDefault(backlog => backlog.Service == service) ?? new(service, 0, 0, 0))
            : [];
    }

    /// <summary>Makes the next counts due, because an operator has changed the work.</summary>
    public void Invalidate()
    {
        Overview.Invalidate();
        Services.Invalidate();
        Workflows.Invalidate();
        EndedJobs.Invalidate();
    }

    private async Task<IReadOnlyList<Backlog>> CountServicesAsync(CancellationToken cancellationToken)
    {
        var counts = await _store
            .UseAsync(open => open.Maintenance.RunAsync(MaintenanceTasks.BacklogCount, () => open.Work!.CountBacklogsAsync(_store.Now)))
            .ConfigureAwait(false);
        return RemovedSchedules.Hide(counts, _getView());
    }

    private async Task<WorkflowCounts> CountWorkflowsAsync(CancellationToken cancellationToken)
    {
        var (backlogs, errors) = (new Dictionary<string, WorkflowBacklog>(), new List<string>());
        foreach (var service in _provider.GetService<IWorkflowOperations>()?.Services ?? [])
        {
            try
            {
                backlogs[service] = await _provider.GetRequiredService<IWorkflowBacklogs>().GetAsync(service, cancellationToken)
                    .ConfigureAwait(false);
            }
            catch (MeshException exception) // it must not hide the other counts
            {
                errors.Add($"Failed to count the instances of {service}: {exception.Message}");
            }
        }

        return new(backlogs, errors);
    }

    private async Task<IReadOnlyList<NodeAnswer<JobHistory>>> CountEndedJobsAsync(CancellationToken cancellationToken) =>
        await _provider.GetRequiredService<INodeQueryClient>().AskAllAsync(NodeQueryKinds.EndedJobs, Nothing.Instance, cancellationToken)
            .ConfigureAwait(false);
}

/// <summary>The backlogs of workflows by name, and a sentence for each workflow that could not be counted.</summary>
internal sealed record WorkflowCounts(IReadOnlyDictionary<string, WorkflowBacklog> Backlogs, IReadOnlyList<string> Errors);
