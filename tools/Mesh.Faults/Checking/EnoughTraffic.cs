using Mesh.Faults.Records;

namespace Mesh.Faults.Checking;

/// <summary>At least nine tenths of the offered requests were sent. A run with less traffic proves nothing.</summary>
internal static class EnoughTraffic
{
    internal const string Name = "enough traffic";

    private const double Floor = 0.9;

    internal static IEnumerable<Violation> Violations(Evidence evidence)
    {
        var history = evidence.History;
        var offered = Monotonic.Duration(history.To - history.From).TotalSeconds * history.PerSecond;
        if (history.Requests.Count == 0 || history.Requests.Count < offered * Floor)
        {
            yield return new(Name, $"{history.Requests.Count} requests of {offered:0} offered: the run is void");
        }
    }
}
