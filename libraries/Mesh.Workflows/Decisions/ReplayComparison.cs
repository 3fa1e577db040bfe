using System.Text;

namespace Mesh.Workflows;

/// <summary>
/// Compares a turn of a method that has stayed in memory with the same turn after a replay. A test cluster does both. Pure.
/// </summary>
internal static class ReplayComparison
{
    /// <summary>Returns why an instance would behave differently after a restart; null if it would not.</summary>
    public static WorkflowFaultException? FindFault(TurnResult live, TurnResult replayed)
    {
        if (replayed.Fault is { } fault)
        {
            fault.IsLasting = true;
            return fault;
        }

        if (FindDifference(live, replayed) is not { } difference)
        {
            return null;
        }

        var message = $"The workflow behaves differently after a replay: {difference} differs. Let steps only return values, and pass "
            + "everything that a round of a loop changes on in its state.";
        return new("not-deterministic", message) { IsLasting = true };
    }

    private static string? FindDifference(TurnResult live, TurnResult replayed)
    {
        var differences = Describe(live).ToHashSet();
        differences.SymmetricExceptWith(Describe(replayed));
        if (differences.Count > 0)
        {
            return differences.First().Subject;
        }

        foreach (var attempt in live.Attempts)
        {
            if (replayed.Attempts.FirstOrDefault(other => other.Name == attempt.Name) is { } other
                && CapturedValues.FindDifference(attempt, other) is { } variable)
            {
                return $"the value of '{variable}' in the step '{attempt.Name}'";
            }
        }

        return null;
    }

    /// <summary>Lists the consequences of a turn, without the random IDs of attempts and calls.</summary>
    private static IEnumerable<(string Subject, object? Value)> Describe(TurnResult turn)
    {
        foreach (var open in turn.Instance.Open)
        {
            yield return ($"the operation '{open.Name}'", (open.Kind, open.Target, open.Due, open.Slot?.Limit, open.Slot?.Partition));
        }

        foreach (var (message, _) in turn.Messages)
        {
            yield return ($"the call of '{message.Method}' on {message.To.Service}/{message.To.Key}", Encoding.UTF8.GetString(message.Body));
        }

        foreach (var entry in turn.History.Added.Select(added => added.Value.ToRecord<HistoryEntry>()))
        {
            yield return ($"the outcome of '{entry.Name}'", entry);
        }

        foreach (var answer in turn.Answers.Where(answer => turn.Instance.Requests?.Exists(request => request.Id == answer.Id) == true))
        {
            yield return ("the answer to a request", answer);
        }

        yield return ("the view", turn.Instance.View);
        yield return ("the result", (turn.Instance.Phase, turn.Instance.Result, turn.Instance.Error?.Code));
    }
}
