namespace Mesh.Workflows;

/// <summary>Puts the answers to requests into a commit, and finds them for callers. It belongs to one request to the instance.</summary>
/// <param name="engine">The workflow.</param>
/// <param name="answers">The answers that callers wait for, or can ask for again. They outlast a restart.</param>
/// <param name="commit">The commit.</param>
internal sealed class AnswerStore(WorkflowEngine engine, IStateMap<string, RawJson> answers, WorkflowCommit commit)
{
    private const int MaxRemovals = 500;

    private static readonly TimeSpan PruneInterval = TimeSpan.FromMinutes(1);

    /// <summary>The request that this commit adds. If the commit also answers it, the answer is part of the reply.</summary>
    private string? _currentRequest;

    public OperationOutcome? CurrentAnswer { get; private set; }

    /// <summary>
    /// Returns the ID of the request that an earlier call has stored; null if there is none. The stored reply of that call lasts only
    /// minutes, and a request can wait for longer.
    /// </summary>
    public async ValueTask<string?> FindRequestAsync(string callId) =>
        (await answers.GetAsync(OpenRequest.GetCallKey(callId)).ConfigureAwait(false))?.ToRecord<string>();

    public void Clear() => answers.Clear();

    public void SetCurrentRequest(string id)
    {
        _currentRequest = id;
        if (OpenRequest.FindCallId(id) is { } callId)
        {
            answers.Set(OpenRequest.GetCallKey(callId), RawJson.FromRecord(id));
        }
    }

    public void Add(OpenRequest request, OperationOutcome outcome)
    {
        if (request.ReplyTo is { } workflow)
        {
            commit.Send(outcome.Error is { } error
                ? workflow.CreateFailure(error.Code, error.Message, error.Details?.ToUtf8())
                : workflow.CreateResult(outcome.Value?.ToUtf8()));
        }
        else if (request.Id == _currentRequest)
        {
            CurrentAnswer = outcome;
            if (OpenRequest.FindCallId(request.Id) is not null)
            {
                answers.Set(request.Id, RawJson.FromRecord(outcome));
            }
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
        await foreach (var (id, answer) in expired.ConfigureAwait(false))
        {
            if (answer.ToRecord<OperationOutcome>().At > oldest) // the request has waited for long, and its caller may ask again
            {
                continue;
            }

            answers.Remove(id);
            if (OpenRequest.FindCallId(id) is { } callId)
            {
                answers.Remove(OpenRequest.GetCallKey(callId));
            }

            count++;
        }

        return count < MaxRemovals ? instance with { AnswersPrunedAt = now } : instance;
    }
}
