using System.Collections.Concurrent;
using Mesh.Inspection;

namespace Mesh.Administration;

/// <summary>The recent actions of this node's dashboard. Behind a load balancer, another node serves the page with the result. Thread-safe.</summary>
internal sealed class DashboardActions
{
    /// <summary>Answers the queries for each action, by its ID.</summary>
    public ConcurrentDictionary<string, Func<DashboardActionQuery, DashboardActionAnswer>> Known { get; } = new();

    public DashboardActionAnswer Answer(DashboardActionQuery query) =>
        Known.TryGetValue(query.Id, out var answer) ? answer(query) : throw new CommandFailedException("the action is unknown.");
}

/// <summary>Asks for the progress or the result of an action, and optionally stops the action.</summary>
internal sealed record DashboardActionQuery(string Id, bool Stops);

/// <summary>Whether an action is in progress, and the notice that its page shows.</summary>
internal sealed record DashboardActionAnswer(bool IsActive, string Text, string[] More, bool IsProblem);
