using Mesh.Primitives;
using Mesh.Services;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>Finds the work that is executing. Only the memory of its node knows that, so all nodes are asked. Thread-safe.</summary>
internal sealed class RunningWorkReader(NodeContext node, ServiceHosts hosts, Func<INodeQueryClient> getClient, Func<IInstanceWork?> findInstances)
{
    /// <summary>About 25,000 items of one node.</summary>
    private const int MaxPages = 100;

    /// <summary>Answers the query of a node, which may be this node.</summary>
    public RunningWorkAnswer Answer(RunningWorkQuery query)
    {
        var instances = findInstances();
        return RunningWorkAnswer.Create(query, ListMail().Concat(instances?.ListRunning() ?? []), instances?.Workflows ?? []);
    }

    /// <summary>Returns the counts and the workflows of each node that answers.</summary>
    public async Task<List<NodeAnswer<RunningWorkAnswer>>> CountAsync(List<string> warnings, CancellationToken cancellationToken)
    {
        var answers = await getClient()
            .AskAllAsync(NodeQueryKinds.RunningWork, new(Name: null, IsLimit: false, After: ""), cancellationToken)
            .ConfigureAwait(false);
        warnings.AddRange(answers.Where(answer => answer.Value is null).Select(answer => DescribeGap(answer.Node, answer.Fault)));
        return [.. answers.Where(answer => answer.Value is not null)];
    }

    /// <summary>Returns the running work of a service, a workflow or a limit, ordered by position.</summary>
    public async Task<List<WorkEntry>> ListAsync(string name, bool isLimit, List<string> warnings, CancellationToken cancellationToken)
    {
        var client = getClient();
        var lists = await Task.WhenAll(client.Nodes.Select(AskAsync)).ConfigureAwait(false);
        warnings.AddRange(lists.Select(list => list.Warning).OfType<string>());
        return [.. lists.SelectMany(list => list.Entries).OrderBy(entry => entry.Position.Key, StringComparer.Ordinal)];

        async Task<(List<WorkEntry> Entries, string? Warning)> AskAsync(string peer)
        {
            var entries = new List<WorkEntry>();
            for (var page = 0; page < MaxPages; page++)
            {
                var query = new RunningWorkQuery(name, isLimit, entries.LastOrDefault()?.Position.Key ?? "");
                var answer = await client.AskAsync(peer, NodeQueryKinds.RunningWork, query, cancellationToken).ConfigureAwait(false);
                if (answer.Value is null)
                {
                    return (entries, DescribeGap(peer, answer.Fault));
                }

                entries.AddRange(answer.Value.Items.Select(work => new WorkEntry(CreateItem(work, peer), new(work.GetPosition()))));
                if (!answer.Value.HasMore)
                {
                    return (entries, null);
                }
            }

            return (entries, DescribeGap(peer, $"only its first {entries.Count} items were read."));
        }
    }

    private static string DescribeGap(string peer, string? why) => $"Running work of {peer} is missing: {why}";

    public static BackgroundItem CreateItem(RunningWork work, string peer)
    {
        var (kind, id) = work switch
        {
            { IsStep: true } => (BackgroundItemKind.Workflow, WorkIds.ForInstance(work.Key)),
            { Number: { } number } => (BackgroundItemKind.Message, WorkIds.ForMessage(number)),
            _ => (BackgroundItemKind.Reminder, WorkIds.ForReminder(work.Key, work.Name)),
        };
        return new()
        {
            Id = id,
            Kind = work.IsJob ? BackgroundItemKind.Job : kind,
            State = BackgroundState.Running,
            Service = work.Service,
            Key = work.Key,
            Method = work.Name,
            Since = work.Since,
            Node = peer,
            Limit = work.Limit,
            JobId = work.IsJob ? work.Key : null,
            Number = work.Number ?? 0,
        };
    }

    /// <summary>Leaves out the reminders of workflows, which no list shows, and the attempts of jobs that have been canceled.</summary>
    private IEnumerable<RunningWork> ListMail()
    {
        var (now, monotonic, workflows) = (node.RequestClock.GetUtcNow(), node.RequestClock.Monotonic(), findInstances()?.Workflows ?? []);
        foreach (var host in hosts.Keyed)
        {
            var service = host.Definition;
            foreach (var activation in host.HangWatch.ListBusy())
            {
                if (activation.Method is { Name: { } name, Deadline: { } deadline, Job: not { IsCanceled: true } } method
                    && (method.Number is not null || !workflows.Contains(service.Name)))
                {
                    var since = now - (monotonic - (deadline - method.Timeout));
                    yield return new(
                        service.Name, activation.Key, name, since, method.Number, IsStep: false, Limit: null,
                        IsJob: method.Job is not null, IsLeased: activation.IsDetached);
                }
            }
        }
    }
}
