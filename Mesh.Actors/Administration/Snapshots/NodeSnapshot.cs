using System.Collections.Immutable;

namespace Mesh.Administration;

/// <summary>One node in a snapshot of the cluster.</summary>
/// <param name="Name">Its stable name.</param>
/// <param name="Address">Address of its control plane.</param>
/// <param name="Status">Its status according to gossip: <c>joining</c>, <c>up</c>, <c>leaving</c>, …; <c>removed</c> when it is
/// not a member any more.</param>
/// <param name="State">Its condition.</param>
/// <param name="Why">The reasons for <paramref name="State"/>, in sentences; usually empty for a healthy node.</param>
/// <param name="Voter">Whether it is one of the configured seeds.</param>
/// <param name="Weight">Its share of each ring relative to the others.</param>
/// <param name="AppVersion">Version of the program that runs there.</param>
/// <param name="Doubt">Factor by which it has raised its own detection thresholds because it is starved; 1 when healthy.</param>
/// <param name="Accusers">The nodes that suspect it; sorted by name.</param>
/// <param name="Phi">Highest phi among the other nodes; null when none has an opinion, infinite for a lost connection.</param>
/// <param name="Phis">The same over the last minute, one value per second, oldest first; at most 60.</param>
/// <param name="Load">Its load; null without a recent report.</param>
/// <param name="SilentFor">Time since its last answer, while a query to it is overdue; otherwise zero.</param>
internal sealed record NodeSnapshot(
    string Name,
    string Address,
    string Status,
    NodeCondition State,
    string Why,
    bool Voter,
    int Weight,
    string AppVersion,
    int Doubt,
    ImmutableArray<SuspicionReport> Accusers,
    double? Phi,
    ImmutableArray<double> Phis,
    NodeLoad? Load,
    TimeSpan SilentFor)
{
    /// <summary>Whether the node was removed after a graceful shutdown.</summary>
    public bool HasLeft { get; init; }
}

/// <summary>Condition of a node, the worst that is known; ordered from best to worst.</summary>
internal enum NodeCondition
{
    /// <summary>Nothing is wrong.</summary>
    Healthy,

    /// <summary>Joining the cluster.</summary>
    Joining,

    /// <summary>Takes no new work because it is leaving.</summary>
    Draining,

    /// <summary>Starved, by its own report: it has raised its detection thresholds.</summary>
    Starved,

    /// <summary>Without a lease: it starts no requests to strict services.</summary>
    NoLease,

    /// <summary>Suspected by at least one node, which routes around it.</summary>
    Suspect,

    /// <summary>Unreachable for the cluster: it will be removed unless it recovers.</summary>
    Unreachable,

    /// <summary>Not a member any more.</summary>
    Removed,
}

/// <summary>One node's suspicion of another.</summary>
/// <param name="By">The node that suspects.</param>
/// <param name="Phi">The suspicion level; infinite when the connection is lost.</param>
/// <param name="Cause">The cause: <c>connection-lost</c>, <c>ping-unanswered</c>, <c>phi-above-threshold</c>, …</param>
internal readonly record struct SuspicionReport(string By, double Phi, string Cause);

/// <summary>Load of one node, per second, in the latest second that it reported.</summary>
/// <param name="Sent">Requests of its callers that completed.</param>
/// <param name="Failed">Those that completed with neither a reply nor a refusal by the handler.</param>
/// <param name="Retries">Attempts after the first.</param>
/// <param name="Run">Requests received by its services.</param>
/// <param name="InFlight">Requests of its callers in flight.</param>
/// <param name="Running">Requests queued or running in its services.</param>
/// <param name="P50">Median latency of its callers' requests; null when none was measured.</param>
/// <param name="P99">99th percentile of the same latencies.</param>
internal sealed record NodeLoad(
    double Sent, double Failed, double Retries, double Run, int InFlight, int Running, TimeSpan? P50, TimeSpan? P99);
