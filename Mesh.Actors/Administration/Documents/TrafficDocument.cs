namespace Mesh.Administration;

/// <summary>Traffic of all nodes in one second: requests that completed, by outcome.</summary>
/// <param name="At">End of the second, by the clock of the node asked.</param>
/// <param name="Replied">The handler ran and replied.</param>
/// <param name="Refused">The handler declined the input.</param>
/// <param name="HandlerFailed">The handler threw.</param>
/// <param name="Rejected">The request was rejected. The handler may have run, but its changes were not kept.</param>
/// <param name="Unreachable">There was no node to send the request to.</param>
/// <param name="Unknown">The handler may have run.</param>
/// <param name="Retries">Attempts after the first.</param>
/// <param name="P50Ms">Median latency; null when none was measured.</param>
/// <param name="P99Ms">99th percentile of the latency.</param>
/// <param name="Nodes">Number of nodes that reported it.</param>
internal sealed record TrafficDocument(
    DateTimeOffset At,
    double Replied,
    double Refused,
    double HandlerFailed,
    double Rejected,
    double Unreachable,
    double Unknown,
    double Retries,
    double? P50Ms,
    double? P99Ms,
    int Nodes)
{
    internal static TrafficDocument Of(TrafficPoint point) => new(
        point.At,
        Of(point, Outcome.Replied),
        Of(point, Outcome.Refused),
        Of(point, Outcome.HandlerFailed),
        Of(point, Outcome.Rejected),
        Of(point, Outcome.Unreachable),
        Of(point, Outcome.Unknown),
        Math.Round(point.Retries, 2),
        point.P50?.TotalMilliseconds,
        point.P99?.TotalMilliseconds,
        point.Nodes);

    private static double Of(TrafficPoint point, Outcome outcome) => Math.Round(point.Outcomes[(int)outcome - 1], 2);
}
