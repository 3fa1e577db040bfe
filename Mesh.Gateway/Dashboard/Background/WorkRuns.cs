using Mesh.Administration;

namespace Mesh.Gateway.Dashboard.Background;

/// <summary>
/// Runs actions apart from their requests, so that a long action holds no request, and keeps the results of recent changes for the pages
/// that follow. Thread-safe.
/// </summary>
internal sealed class WorkRuns(RecentWork recent, IHostApplicationLifetime lifetime)
{
    public const int MaxActive = 4;

    private const int MaxKept = 50;

    private readonly Lock _lock = new();
    private readonly List<WorkRun> _runs = [];

    /// <summary>Returns the actions in progress, and the change with the given ID if it is still known.</summary>
    public WorkRun[] List(string? id)
    {
        lock (_lock)
        {
            return [.. _runs.Where(run => run.IsActive || run.Id == id)];
        }
    }

    /// <summary>Keeps the result of a change that has ended.</summary>
    public WorkRun Keep(WorkNotice notice)
    {
        var run = new WorkRun(notice);
        run.End(notice);
        recent.Invalidate();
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
        var run = new WorkRun(WorkNotice.ForProgress(action, filter, new()));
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
                recent.Invalidate();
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

    private void Add(WorkRun run)
    {
        if (_runs.Count == MaxKept)
        {
            _runs.RemoveAt(_runs.FindIndex(other => !other.IsActive));
        }

        _runs.Add(run);
    }
}

/// <summary>A change that an operator has requested. Thread-safe.</summary>
internal sealed class WorkRun(WorkNotice notice)
{
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _stopRequested = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public string Id { get; } = Guid.NewGuid().ToString("N");

    public WorkNotice Notice { get; set; } = notice;

    public Task Ended => _ended.Task;

    public Task StopRequested => _stopRequested.Task;

    public bool IsActive => !Ended.IsCompleted;

    public void Stop() => _stopRequested.TrySetResult();

    public void End(WorkNotice result)
    {
        Notice = result;
        _ended.SetResult();
    }
}
