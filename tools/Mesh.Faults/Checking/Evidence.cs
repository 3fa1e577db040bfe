using System.Collections.Immutable;
using Mesh.Faults.Records;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Checking;

/// <summary>The records of a run: what callers saw, what nodes ran, and which faults the run caused.</summary>
/// <param name="History">What callers saw.</param>
/// <param name="Executions">What nodes ran.</param>
internal sealed record Evidence(History History, IReadOnlyList<Execution> Executions)
{
    /// <summary>The services with strict affinity.</summary>
    internal ImmutableHashSet<string> Strict { get; init; } = [];

    /// <summary>The gateways that the run killed. Connections to them may break.</summary>
    internal ImmutableHashSet<string> KilledGateways { get; init; } = [];

    /// <summary>When the run froze a node, by the node's name.</summary>
    internal ImmutableArray<(string Node, Span Span)> Freezes { get; init; } = [];

    /// <summary>When the run froze a gateway, which sends no answers meanwhile.</summary>
    internal ImmutableArray<(string Gateway, Span Span)> FrozenGateways { get; init; } = [];

    /// <summary>When the process of a gateway stood still, by its own record.</summary>
    internal ImmutableArray<(string Gateway, Span Span)> StalledGateways { get; init; } = [];

    /// <summary>The rings that nodes were seen to use; empty if no node was observed.</summary>
    internal ImmutableArray<RingSpan> Rings { get; init; } = [];

    /// <summary>The starts of each request, by its number.</summary>
    internal ILookup<long, Execution> Starts { get; } =
        Executions.Where(execution => execution.What == RecordedEvent.Start).ToLookup(execution => execution.Number);
}
