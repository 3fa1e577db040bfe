namespace Mesh.Administration;

/// <summary>The instances of this node's workflows, in the whole cluster. <c>Mesh.Workflows</c> implements this interface.</summary>
/// <exception cref="MeshException">From each method: the store or the owner of an instance is unavailable.</exception>
internal interface IInstanceWork
{
    IReadOnlyList<string> Workflows { get; }

    IReadOnlyList<string> Limits { get; }

    /// <summary>Returns the steps that run on this node.</summary>
    IEnumerable<RunningWork> ListRunning();

    /// <summary>Counts the instances in each state except <see cref="BackgroundState.Running"/>.</summary>
    Task CountAsync(string name, bool isLimit, WorkCounts counts, CancellationToken cancellationToken);

    /// <summary>Returns the ranges that contain the instances of a filter. The caller checks the filter.</summary>
    IEnumerable<WorkRange> GetRanges(BackgroundFilter filter);

    /// <summary>Reads one instance. Returns null if the instance does not exist, or has ended without a failure.</summary>
    Task<BackgroundItem?> FindAsync(string service, string key, CancellationToken cancellationToken);

    /// <summary>Returns false if the instance has left the state in which it was found.</summary>
    Task<bool> TryChangeAsync(BackgroundAction action, BackgroundItem instance, CancellationToken cancellationToken);
}
