using Mesh.Faults.Records;

namespace Mesh.Faults.Checking;

/// <summary>Under preferred affinity, a node that runs a request is on the preference list of its key.</summary>
/// <remarks>
/// A preference list holds every node of its ring, the owner first. So the node must be on a ring that some node used when the
/// request ran, or shortly before, because requests can wait. All services of the suite have the same nodes.
/// </remarks>
internal static class OnThePreferenceList
{
    internal const string Name = "on the preference list";

    /// <summary>The longest time from routing a request to running it: no scenario has a longer deadline.</summary>
    private static readonly long LongestWait = TimeSpan.FromSeconds(10).Nanoseconds();

    /// <summary>The longest time that a ring is in use before it is first seen: nodes are asked five times a second.</summary>
    private static readonly long LongestUnseen = TimeSpan.FromSeconds(1).Nanoseconds();

    internal static IEnumerable<Violation> Violations(Evidence evidence)
    {
        var rings = evidence.Rings
            .SelectMany(ring => ring.Members.Select(member => (Member: member, ring.Span)))
            .ToLookup(ring => ring.Member, ring => new Span(ring.Span.From - LongestUnseen, ring.Span.To + LongestWait));
        return evidence.Rings.IsEmpty ? [] : evidence.Executions
            .Where(execution => execution is { What: RecordedEvent.Start, Number: > 0 })
            .Where(execution => !evidence.Strict.Contains(execution.Service))
            .Where(execution => !rings[execution.Node].Any(span => span.From <= execution.At && execution.At <= span.To))
            .Select(execution => new Violation(
                Name, $"{execution.Number} of {execution.Service}/{execution.Key} ran on {execution.Node}"));
    }
}
