using System.Collections.Immutable;

namespace Mesh.Samples.AccessLog;

/// <summary>A client's totals in the cluster after the replay.</summary>
internal sealed record ClientResult(string Client, Totals Totals);

/// <summary>The result of a replay.</summary>
/// <param name="Elapsed">The time for sending all lines, without the final reading of totals.</param>
/// <param name="Measured">The measurements of all lines.</param>
/// <param name="Clients">The cluster's totals for each client, in no particular order.</param>
/// <param name="Faults">One error message for each problem.</param>
internal sealed record ReplayReport(
    TimeSpan Elapsed, Measured Measured, ImmutableArray<ClientResult> Clients, ImmutableArray<string> Faults)
{
    /// <summary>Whether every request had the expected outcome, and all totals are correct.</summary>
    public bool IsGood => Faults.IsEmpty;

    /// <summary>Returns up to <paramref name="count"/> clients with the most requests.</summary>
    public IEnumerable<ClientResult> Busiest(int count) => Clients
        .OrderByDescending(client => client.Totals.Requests)
        .ThenBy(client => client.Client, StringComparer.Ordinal)
        .Take(count);
}
