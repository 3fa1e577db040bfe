using Mesh.Faults.Records;

namespace Mesh.Faults.Checking;

/// <summary>Strict work starts only while a majority of voters grants the lease.</summary>
internal static class StartsNeedLease
{
    internal const string Name = "nothing ran without a lease";

    internal static IEnumerable<Violation> Violations(Evidence evidence) => evidence.Executions
        .Where(execution => execution.What == RecordedEvent.Start && evidence.Strict.Contains(execution.Service))
        .Where(execution => execution.Voters > 0 && execution.Granting <= execution.Voters / 2)
        .Select(execution => new Violation(Name,
            $"{execution.Number} on {execution.Node} by the grants of {execution.Granting} of {execution.Voters}"));
}
