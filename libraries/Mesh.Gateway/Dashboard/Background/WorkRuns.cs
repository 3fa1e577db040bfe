using Mesh.Administration;

namespace Mesh.Gateway.Dashboard.Background;

/// <summary>
/// Runs actions apart from their requests, so that a long action holds no request, and keeps the results of recent changes for the pages
/// that follow. Thread-safe.
/// </summary>
internal sealed class WorkRuns(WorkServices work, IMeshState mesh, IHostApplicationLifetime lifetime)
{
    public const int MaxActive = 4;

    private const int MaxKept = 50;

    private readonly Lock _lock = new();
    private readonly List<WorkRun> _runs = [];

    /// <summary>Returns the actions in progress on this node, and the change with the given ID if its node still knows it.</summary>
    /// <param name="id">The ID of a change on any node. The change of another node is a snapshot.</param>
    /// <param name="stops">Whether to stop the change with the ID.</param>
    public async Task<WorkRun[]> ListAsync(string id, bool stops = false)
    {
        WorkRun[] own;
        lock (_lock)
        {
            own = [.. _runs.Where(run => run.IsActive || run.Id == id)];
        }

        var query = new DashboardActionQuery(id, stops);
        if (Array.Find(own, run => run.Id == id) is { } local)
        {
            local.Answer(query);
            return own;
        }

        if (id.Split('-', 2) is not [_, var node] || work.Nodes is not { } nodes || !nodes.Nodes.Contains(node))
        {
            return own;
        }

        var answer = await nodes.AskAsync(node, NodeQueryKinds.DashboardAction, query, CancellationToken.None);
        return answer.Value is { } remote ? [.. own, WorkRun.From(id, remote)] : own;
    }

    /// <summary>Keeps the result of a change that has ended.</summary>
    public WorkRun Keep(WorkNotice notice)
    {
        var run = new WorkRun(CreateId(), notice);
        run.End(notice);
        work.Counts.Invalidate();
        lock (_lock)
        {
            Add(run);
        }

        return run;
    }

    /// <summary>Begins an action, and ends its audit record when the action ends. Returns null if too many actions are in progress.</summary>
    public WorkRun? TryStart(
        BackgroundAction action, BackgroundFilter filter, Func<CancellationToken, IAsyncEnumerable<BackgroundActionResult>> change, AuditedAction audited)
    {
        var run = new WorkRun(CreateId(), WorkNotice.ForProgress(action, filter, new()));
        lock (_lock)
        {
            if (_runs.Count(other => other.IsActive) >= MaxActive)
            {
                return null;
            }

            Add(run);
        }

        // The action must not inherit the trace and the context of a request that ends before it.
        using (ExecutionContext.SuppressFlow())
        {
            _ = Task.Run(RunAsync);
        }

        return run;

        async Task RunAsync()
        {
            using var stopping = CancellationTokenSource.CreateLinkedTokenSource(lifetime.ApplicationStopping);
            var (result, interruption) = (new BackgroundActionResult(), (string?)null);
            var changing = ChangeAsync();
            if (await Task.WhenAny(changing, run.StopRequested) != changing)
            {
                await stopping.CancelAsync();
            }

            try
            {
                await changing;
                audited.End(result.Failed > 0 ? "failed" : result.HasMore ? "unfinished" : "done", $"changed {result.Changed} of {result.Matched}");
            }
            catch (OperationCanceledException)
            {
                interruption = "The action was stopped.";
                audited.End("unfinished", $"stopped after {result.Changed} of {result.Matched}");
            }
            catch (Exception exception) // no request is left that could report it
            {
                interruption = exception.Message;
                audited.End("failed", (exception as MeshException)?.Code ?? exception.GetType().Name);
            }
            finally
            {
                work.Counts.Invalidate();
                run.End(WorkNotice.ForResult(action, filter, result, interruption));
            }

            async Task ChangeAsync()
            {
                await foreach (var current in change(stopping.Token))
                {
                    result = current;
                    run.Notice = WorkNotice.ForProgress(action, filter, current);
                }
            }
        }
    }

    private string CreateId() => $"{Guid.NewGuid():N}-{mesh.NodeName}";

    private void Add(WorkRun run)
    {
        if (_runs.Count == MaxKept)
        {
            var oldest = _runs.First(other => !other.IsActive);
            _runs.Remove(oldest);
            work.Actions.Known.TryRemove(oldest.Id, out _);
        }

        work.Actions.Known[run.Id] = run.Answer;
        _runs.Add(run);
    }
}

/// <summary>A change that an operator has requested. Thread-safe.</summary>
internal sealed class WorkRun(string id, WorkNotice notice)
{
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _stopRequested = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>A random value, a hyphen, and the name of the node that makes the change.</summary>
    public string Id => id;

    public WorkNotice Notice { get; set; } = notice;

    public Task Ended => _ended.Task;

    public Task StopRequested => _stopRequested.Task;

    public bool IsActive => !Ended.IsCompleted;

    public static WorkRun From(string id, DashboardActionAnswer answer)
    {
        var run = new WorkRun(id, new(answer.Text, [.. answer.More], answer.IsProblem));
        if (!answer.IsActive)
        {
            run.End(run.Notice);
        }

        return run;
    }

    public DashboardActionAnswer Answer(DashboardActionQuery query)
    {
        if (query.Stops)
        {
            _stopRequested.TrySetResult();
        }

        var (isActive, current) = (IsActive, Notice); // in this order, an action that has ended has its final notice
        return new(isActive, current.Text, [.. current.More], current.IsProblem);
    }

    public void End(WorkNotice result)
    {
        Notice = result;
        _ended.SetResult();
    }
}
