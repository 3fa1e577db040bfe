namespace Mesh.Benchmarks.Scale;

/// <summary>The measurements of a cluster of one size. A time is null if the limit for it was exceeded.</summary>
/// <param name="Nodes">The size of the cluster.</param>
/// <param name="Processes">The number of processes that share the nodes.</param>
internal sealed record ScaleFigures(int Nodes, int Processes)
{
    /// <summary>From the start of the first node until the last one is Up.</summary>
    internal TimeSpan Started { get; init; }

    /// <summary>From then until all nodes see all others as Up and have the same ring.</summary>
    internal TimeSpan? Formed { get; init; }

    /// <summary>From the start of another node until all nodes see it.</summary>
    internal TimeSpan? Joined { get; init; }

    /// <summary>From the stop of that node until no node sees it.</summary>
    internal TimeSpan? Left { get; init; }

    /// <summary>How long the idle cluster was measured.</summary>
    internal TimeSpan Idle { get; init; }

    /// <summary>The traffic of the control plane while idle; null where it can't be counted.</summary>
    internal Traffic? Control { get; init; }

    /// <summary>The traffic of the data plane while idle; null where it can't be counted.</summary>
    internal Traffic? Data { get; init; }

    /// <summary>Processor time while idle, and memory and threads at the end of this time, of all processes.</summary>
    internal UsageReport? Used { get; init; }

    /// <summary>Requests from random nodes.</summary>
    internal SendReport? Requests { get; init; }
}
