using Mesh.Administration;
using Mesh.Gateway.Access;
using Mesh.Gateway.Dashboard.Access;
using Mesh.Inspection;
using Mesh.Primitives;

namespace Mesh.Gateway.Dashboard.Forms;

/// <summary>Runs and audits the changes of forms, and keeps their results for the pages that follow. Thread-safe.</summary>
/// <remarks>A change runs apart from its request, because the second click of a double click aborts the first request.</remarks>
internal sealed class ActionRuns(WorkServices work, IMeshState mesh, TimeProvider clock, IHostApplicationLifetime lifetime)
{
    private const int MaxLongRuns = 4;
    private const int MaxKept = 200;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(25);

    private static readonly PageError Expired = new(
        StatusCodes.Status409Conflict,
        "form-expired",
        "This request has changed nothing, because the node that issued its form has restarted or does not answer. Check the current "
        + "state, and use the form again if that is still needed.");

    private static readonly PageError Busy = new(
        StatusCodes.Status429TooManyRequests,
        "busy",
        $"Nothing was changed, because {MaxLongRuns} actions are in progress on this node. Wait for one to end, or stop one.");

    private readonly Lock _lock = new();
    private readonly List<Run> _runs = [];

    public string CreateId() => work.Actions.CreateId(mesh.NodeName);

    /// <summary>Returns the notice of an action on any node, and those of the long actions that are in progress on this node.</summary>
    public async Task<List<(string Id, DashboardNotice Notice)>> ListAsync(string id)
    {
        List<(string, DashboardNotice)> notices;
        lock (_lock)
        {
            notices = [.. _runs.Where(run => run.Id != id && run.Notice.CanBeStopped).Select(run => (run.Id, run.Notice))];
        }

        if (DashboardActions.GetNode(id) is var node && NodeIdentity.IsName(node))
        {
            string[] advice =
            [
                $"Its node, {node}, has stopped, does not answer, or no longer has the result. An action ends with its node.",
                "Check the current state, and repeat the action for what remains.",
            ];
            notices.Insert(0, (id, await FindAsync(id) ?? new("The action may have been interrupted.", advice, IsProblem: true)));
        }

        return notices;
    }

    /// <summary>Returns the notice of an action on any node, and optionally stops the action. Returns null if its node does not know it.</summary>
    public Task<DashboardNotice?> FindAsync(string id, bool stops = false) =>
        AskAsync(id, NodeQueryKinds.DashboardAction, new(id, stops), work.Actions.Answer);

    /// <summary>Waits until an action has ended, and returns its latest notice. It waits only a moment for a long action.</summary>
    public async Task<DashboardNotice?> WaitAsync(string id, bool isLong, CancellationToken cancellationToken)
    {
        var (startedAt, maxWait) = (clock.GetTimestamp(), TimeSpan.FromSeconds(isLong ? 2 : 20));
        var notice = await FindAsync(id);
        while (notice is { IsActive: true } && clock.GetElapsedTime(startedAt) < maxWait && !cancellationToken.IsCancellationRequested)
        {
            await Task.Delay(PollInterval, clock, CancellationToken.None);
            notice = await FindAsync(id);
        }

        return notice;
    }

    /// <summary>Keeps an error as the result of an action, and returns the ID of that action.</summary>
    public string Refuse(PageError error) => Add(ChangeResult.From(error).Notice).Id;

    /// <summary>Begins the change of a form, unless that form was sent before. Returns the ID of the form's one action.</summary>
    public async Task<string> StartOnceAsync(HttpContext context, string form, Change change)
    {
        // The action is known before its claim, because the second request of a double click asks for it at once.
        var run = Add(new("The action is in progress.", []) { IsActive = true });
        var claim = await AskAsync(form, NodeQueryKinds.DashboardForm, new(form, run.Id), work.Actions.Claim);
        if (claim?.Action != run.Id)
        {
            run.Notice = ChangeResult.From(Expired).Notice;
            return claim?.Action ?? run.Id;
        }

        var (audited, auditError) = GatewayAudit.Begin(context, change.Command);
        if (audited is null)
        {
            var message = $"Nothing was changed, because the action cannot be audited: {auditError}";
            run.Notice = ChangeResult.From(new(StatusCodes.Status503ServiceUnavailable, "not-audited", message)).Notice;
            return run.Id;
        }

        // The action must not inherit the trace and the context of a request that ends before it.
        using (ExecutionContext.SuppressFlow())
        {
            _ = Task.Run(async () =>
            {
                var result = await RunAsync(run, change);
                audited.End(result.Outcome, result.Detail);
                run.Notice = result.Notice;
            });
        }

        return run.Id;
    }

    private async Task<ChangeResult> RunAsync(Run run, Change change)
    {
        try
        {
            var (result, error) = change.IsLong
                ? await RunLongAsync(run, change)
                : await PageErrors.CatchAsync(token => change.RunAsync(_ => { }, token), clock, CancellationToken.None);
            if (work.FindBackground() is not null)
            {
                work.Counts.Invalidate();
            }

            // A store or an owner that has not answered may still have made the change.
            return result ?? (error is { Status: StatusCodes.Status503ServiceUnavailable }
                ? ChangeResult.From(error with { Message = $"{error.Message} The change may still take effect." }, "unfinished")
                : ChangeResult.From(error!));
        }
        catch (Exception exception) // no request is left that could report it
        {
            return ChangeResult.From(new(StatusCodes.Status500InternalServerError, exception.GetType().Name, exception.Message));
        }
    }

    private async Task<(ChangeResult?, PageError?)> RunLongAsync(Run run, Change change)
    {
        lock (_lock)
        {
            if (_runs.Count(other => other.Notice.CanBeStopped) >= MaxLongRuns)
            {
                return (null, Busy);
            }

            Report(run.Notice);
        }

        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(lifetime.ApplicationStopping);
        var changing = change.RunAsync(Report, stopping.Token);
        if (await Task.WhenAny(changing, run.Stop.Task) != changing)
        {
            await stopping.CancelAsync();
        }

        return (await changing, null);

        void Report(DashboardNotice progress) => run.Notice = progress with { IsActive = true, CanBeStopped = true };
    }

    /// <summary>Asks the node that has created an ID. Returns null if that node does not answer, or does not know the ID.</summary>
    private async Task<TAnswer?> AskAsync<TQuery, TAnswer>(
        string id, NodeQueryKind<TQuery, TAnswer> kind, TQuery query, Func<TQuery, TAnswer> answerHere)
        where TAnswer : class
    {
        var node = DashboardActions.GetNode(id);
        if (node != mesh.NodeName)
        {
            return work.Nodes is { } nodes && nodes.Nodes.Contains(node)
                ? (await nodes.AskAsync(node, kind, query, CancellationToken.None)).Value
                : null;
        }

        try
        {
            return answerHere(query);
        }
        catch (CommandFailedException)
        {
            return null;
        }
    }

    private Run Add(DashboardNotice notice)
    {
        var run = new Run(CreateId()) { Notice = notice };
        lock (_lock)
        {
            if (_runs.Count >= MaxKept && _runs.Find(other => !other.Notice.IsActive) is { } oldest)
            {
                _runs.Remove(oldest);
                work.Actions.Known.TryRemove(oldest.Id, out _);
            }

            work.Actions.Known[run.Id] = run.Answer;
            _runs.Add(run);
        }

        return run;
    }

    private sealed class Run(string id)
    {
        public string Id => id;

        public required DashboardNotice Notice { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

        public TaskCompletionSource Stop { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public DashboardNotice Answer(DashboardActionQuery query)
        {
            var notice = Notice; // before the stop, so that the caller learns whether there was something to stop
            if (query.Stops)
            {
                Stop.TrySetResult();
            }

            return notice;
        }
    }
}
