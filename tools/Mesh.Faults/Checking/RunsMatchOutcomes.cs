using Mesh.Faults.Traffic;

namespace Mesh.Faults.Checking;

/// <summary>An answered request ran; a rejected or unreachable one never did.</summary>
internal static class RunsMatchOutcomes
{
    internal const string Name = "ran as was said";

    internal static IEnumerable<Violation> Violations(Evidence evidence)
    {
        foreach (var request in evidence.History.Requests)
        {
            var ran = evidence.Starts[request.Number].Any();
            if (OutcomeNames.MeansItRan(request.Outcome) && !ran)
            {
                yield return new(Name, $"{request.Number} ended as {request.Outcome}, and never ran");
            }

            if (OutcomeNames.MeansItNeverRan(request.Outcome) && ran)
            {
                yield return new(Name, $"{request.Number} ended as {request.Outcome} {request.Reason}, and ran");
            }
        }
    }
}
