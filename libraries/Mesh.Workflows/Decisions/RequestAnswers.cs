namespace Mesh.Workflows;

/// <summary>Gives each open request its one answer. Pure.</summary>
internal static class RequestAnswers
{
    /// <summary>Removes the requests that a turn has answered. If the instance has ended, it refuses the others.</summary>
    /// <param name="instance">The instance after a turn.</param>
    /// <param name="answers">The method's answers. Those to requests that are no longer open are ignored.</param>
    /// <param name="definition">The workflow.</param>
    /// <param name="key">The key, for messages.</param>
    public static (Instance Instance, List<(OpenRequest Request, OperationOutcome Outcome)> Answered) Settle(
        Instance instance, IReadOnlyList<RequestAnswer> answers, WorkflowDefinition definition, string key)
    {
        var outcomes = answers.ToLookup(answer => answer.Id, answer => answer.Outcome);
        var refusesOthers = instance.EndedAt is not null && definition.Safeguards.IsOn(Safeguard.OpenRequestsAreRefused);
        var answered = new List<(OpenRequest Request, OperationOutcome Outcome)>();
        foreach (var request in instance.Requests ?? [])
        {
            if ((outcomes[request.Id].FirstOrDefault() ?? (refusesOthers ? CreateRefusal(request) : null)) is { } outcome)
            {
                answered.Add((request, outcome));
            }
        }

        if (answered.Count == 0)
        {
            return (instance, answered);
        }

        // A refused request must not be received if the instance is retried.
        var ids = answered.Select(pair => pair.Request.Id).ToHashSet();
        var settled = instance with
        {
            Requests = instance.Requests!.RemoveAll(request => ids.Contains(request.Id)),
            Signals = instance.Signals.RemoveAll(signal => signal.Request is { } id && ids.Contains(id)),
        };
        return (settled, answered);

        // The caller must be able to tell whether the method may have acted on its request.
        OperationOutcome CreateRefusal(OpenRequest request)
        {
            var (code, what) = instance.Signals.Exists(signal => signal.Request == request.Id)
                ? ("already-ended", "has ended without receiving the request")
                : ("not-answered", "has received the request and may have acted on it, but has ended without an answer");
            var message = $"The workflow instance {definition.Service}/{key} {what}: it is {instance.Phase}.";
            return new(instance.EndedAt!.Value, Error: new(code, message));
        }
    }
}
