using Mesh.Faults.Records;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Checking;

/// <summary>Every request has exactly one outcome, at most 250 ms after its deadline.</summary>
internal static class OneOutcome
{
    internal const string Name = "one outcome in time";

    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(250);

    internal static IEnumerable<Violation> Violations(Evidence evidence) =>
        Missing(evidence.History.Requests)
            .Concat(Twice(evidence.History.Requests))
            .Concat(evidence.History.Requests.Select(request => Fault(evidence, request)).OfType<Violation>());

    private static IEnumerable<Violation> Missing(IReadOnlyList<RequestRecord> requests)
    {
        var numbers = requests.Select(request => request.Number).Distinct().Order().ToArray();
        for (var i = 1; i < numbers.Length; i++)
        {
            var isOfOneLoad = numbers[i] / LoadOptions.NumbersPerLoad == numbers[i - 1] / LoadOptions.NumbersPerLoad;
            if (isOfOneLoad && numbers[i] != numbers[i - 1] + 1)
            {
                yield return new(Name, $"nothing is known of {numbers[i - 1] + 1} to {numbers[i] - 1}");
            }
        }
    }

    private static IEnumerable<Violation> Twice(IReadOnlyList<RequestRecord> requests) => requests
        .GroupBy(request => request.Number)
        .Where(same => same.Count() > 1)
        .Select(same => new Violation(Name, $"{same.Key} ended {same.Count()} times"));

    private static Violation? Fault(Evidence evidence, RequestRecord request)
    {
        var underWay = new Span(request.Began, request.Ended);
        if (evidence.FrozenGateways.Any(frozen => frozen.Gateway == request.Gateway && frozen.Span.Overlap(underWay) > 0))
        {
            return null; // the gateway was frozen
        }

        switch (request.Outcome)
        {
            case OutcomeNames.GatewayLost when evidence.KilledGateways.Contains(request.Gateway):
            case OutcomeNames.Unsent:
                return null; // no gateway was there to report an outcome
            case OutcomeNames.Replied or OutcomeNames.Refused or OutcomeNames.HandlerFailed
                or OutcomeNames.Rejected or OutcomeNames.Unreachable or OutcomeNames.Unknown:
                var took = request.Took - StalledFor(evidence, request);
                return took.TotalMilliseconds <= request.Deadline + Grace.TotalMilliseconds
                    ? null
                    : new(Name, $"{request.Number} took {took.TotalMilliseconds:0} of {request.Deadline} ms");
            default:
                return new(Name, $"{request.Number} ended as {request.Outcome} {request.Reason} at {request.Gateway}");
        }
    }

    /// <summary>
    /// How long the load stood still, or the gateway when that could delay the outcome: before it had read the request, or from the
    /// deadline on.
    /// </summary>
    private static TimeSpan StalledFor(Evidence evidence, RequestRecord request)
    {
        var read = request.Began + Grace.Nanoseconds();
        var deadline = request.Began + TimeSpan.FromMilliseconds(request.Deadline).Nanoseconds();
        var ofGateway = evidence.StalledGateways
            .Where(stall => stall.Gateway == request.Gateway)
            .Select(stall => stall.Span.From < read ? stall.Span : stall.Span with { From = Math.Max(stall.Span.From, deadline) });
        return Monotonic.Duration(new Span(request.Began, request.Ended).CoveredBy(evidence.History.Stalls.Concat(ofGateway)));
    }
}
