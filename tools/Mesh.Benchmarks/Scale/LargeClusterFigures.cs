namespace Mesh.Benchmarks.Scale;

/// <summary>The cost of one node in a cluster of a given size, computed by Mesh's pure parts without sending anything.</summary>
/// <param name="Nodes">The size of the cluster.</param>
internal sealed record LargeClusterFigures(int Nodes)
{
    /// <summary>How long it takes to build the service's ring.</summary>
    internal TimeSpan RingBuilt { get; init; }

    /// <summary>How long it takes to find a key's owner, in nanoseconds.</summary>
    internal double LookupNanoseconds { get; init; }

    /// <summary>The memory of a ring in bytes.</summary>
    internal long RingBytes { get; init; }

    /// <summary>The links of a full mesh, and their cost.</summary>
    internal LinkCost FullMesh { get; init; }

    /// <summary>The links that Mesh's plan gives to a node that is not a voter, and their cost.</summary>
    internal LinkCost Planned { get; init; }

    /// <summary>The same for a voter, which accepts a link from every node.</summary>
    internal LinkCost PlannedOfVoter { get; init; }
}

/// <summary>The cost of a node's idle links.</summary>
/// <param name="Out">Links that it opens.</param>
/// <param name="In">Links that others open to it.</param>
/// <param name="Messages">Pings, pongs and state reports that it sends per second.</param>
/// <param name="DetectorCores">The share of a core that the detector uses for its own links.</param>
internal readonly record struct LinkCost(double Out, double In, double Messages, double DetectorCores);
