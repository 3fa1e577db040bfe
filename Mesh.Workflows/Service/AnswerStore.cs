namespace Mesh.Workflows;

/// <summary>Puts the answers to requests into a commit, and finds them for callers. It belongs to one request to the instance.</summary>
/// <param name="engine">The workflow.</param>
/// <param name="answers">The answers that callers have not got at once. They outlast a restart, because a caller may still wait.</param>
/// <param name="commit">The commit.</param>
internal sealed class AnswerStore(WorkflowEngine engine, IStateMap<string, RawJson> answers, WorkflowCommit commit)
{
    private const int MaxRemovals = 1_000;

    private static readonly TimeSpan PruneInterval = TimeSpan.FromMinutes(1);

    /// <summary>The request that this commit adds. If the commit also answers it, the answer is part of the reply.</summary>
    public string? CurrentRequest { get; set; }

    public OperationOutcome? CurrentAnswer { get; private set; }

    public void Add(OpenRequest request, OperationOutcome outcome)
    {
        if (request.ReplyTo is { } workflow)
        {
            commit.Send(outcome.Error is { } error
                ? workflow.CreateFailure(error.Code, error.Message, error.Details?.ToUtf8())
                : workflow.CreateResult(outcome.Value?.ToUtf8()));
        }
        else if (request.Id == CurrentRequest)
        {
            CurrentAnswer = outcome;
        }
        else if (request.IsCall)
        {
            answers.Set(request.Id, RawJson.FromRecord(outcome));
            commit.OnCommitted(() => engine.Answers.OnCommitted(request.Id, outcome));
        }
    }

    /// <summary>Returns the answer to a request; null if it does not come within a moment.</summary>
    /// <exception cref="MeshException">The answer has been deleted.</exception>
    public async ValueTask<OperationOutcome?> WaitAsync(Instance instance, string id, CancellationToken cancellationToken)
    {
        if (instance.Requests?.Exists(request => request.Id == id) == true)
        {
            return await engine.Answers.WaitAsync(id, cancellationToken).ConfigureAwait(false);
        }

        return (await answers.GetAsync(id, cancellationToken).ConfigureAwait(false))?.ToRecord<OperationOutcome>()
            ?? throw MeshException.Refused(
                "answer-deleted",
                "The workflow has had this request before, and may have acted on it. "
                + "Its answer has expired, or was deleted with the instance.");
    }

    /// <summary>Removes answers that have expired, so that an endless workflow does not collect them.</summary>
    public async ValueTask<Instance> PruneAsync(Instance instance, DateTimeOffset now)
    {
        var oldest = now - WorkflowLimits.KeepAnswersFor;
        if ((instance.StartedAt > oldest && instance.Restarts == 0) || now - instance.AnswersPrunedAt < PruneInterval)
        {
            return instance;
        }

        var count = 0;
        var expired = answers.Entries(KeyRange.Before(OpenRequest.GetIdPrefix(oldest)), limit: MaxRemovals);
        await foreach (var (id, _) in expired.ConfigureAwait(false))
        {
            answers.Remove(id);
            count++;
        }

        return count < MaxRemovals ? instance with { AnswersPrunedAt = now } : instance;
    }
}
