using Mesh.Inspection;
using Mesh.Keys;
using Mesh.Services;

namespace Mesh.Administration;

/// <summary>Confirms that a node has just read the pauses, and describes its background work.</summary>
/// <param name="Services">The number of keys that run their mail, or of running steps, by service or workflow.</param>
/// <param name="Limits">The number of running steps for each limit that the node defines.</param>
/// <param name="WorkflowsWithTimeout">The workflows whose instances are terminated after a time.</param>
internal sealed record PausesAnswer(
    IReadOnlyDictionary<string, int> Services, IReadOnlyDictionary<string, int> Limits, IReadOnlyList<string> WorkflowsWithTimeout)
{
    /// <summary>Reads the pauses, and answers for this node. A query's handler is synchronous, so this method blocks for the read.</summary>
    /// <exception cref="CommandFailedException">The store has not answered.</exception>
    public static PausesAnswer Create(PauseWatcher watcher, ServiceHosts hosts, IPausableSteps? steps)
    {
        if (!watcher.TryRefreshAsync().GetAwaiter().GetResult())
        {
            throw new CommandFailedException("the node cannot read its store.");
        }

        var answer = steps?.Describe() ?? new(new Dictionary<string, int>(), new Dictionary<string, int>(), []);
        var services = new Dictionary<string, int>(answer.Services);
        foreach (var host in hosts.Keyed.Where(host => host.Background.Count.Running > 0))
        {
            services.TryAdd(host.Definition.Name, host.Background.Count.Running);
        }

        return answer with { Services = services };
    }
}

/// <summary>The steps of a node with workflows or limits, which are in a project that this project cannot reference.</summary>
internal interface IPausableSteps
{
    /// <summary>Describes each workflow and each limit of the node.</summary>
    PausesAnswer Describe();
}
