using System.Diagnostics.Metrics;
using Mesh.Telemetry;
using Mesh.Transport;

namespace Mesh.Administration;

/// <summary>Metrics of the data plane's traffic and connections.</summary>
internal static class LinkMeter
{
    private const string Sent = "transmit";
    private const string Received = "receive";

    public static void Create(Meter meter, DataPlane plane)
    {
        meter.CreateObservableCounter(
            "mesh.link.io",
            () => Both(plane, way => way.Bytes),
            "By",
            "Bytes sent and received on the data plane, excluding TLS overhead.");
        meter.CreateObservableCounter(
            "mesh.link.frames", () => Both(plane, way => way.Frames), "{frame}", "Frames sent and received on the data plane.");
        meter.CreateObservableCounter(
            "mesh.link.messages",
            () => Messages(plane.Sent, Sent).Concat(Messages(plane.Received, Received)),
            "{message}",
            "Requests and replies sent and received on the data plane.");
        meter.CreateObservableUpDownCounter(
            "mesh.connection.count",
            () => plane.Limiter.Open,
            "{connection}",
            "Number of open incoming connections to this node's data plane.");
    }

    private static IEnumerable<Measurement<long>> Both(DataPlane plane, Func<WireTraffic, long> value) =>
    [
        Labels.Of(value(plane.Sent), Labels.Direction, Sent),
        Labels.Of(value(plane.Received), Labels.Direction, Received),
    ];

    private static IEnumerable<Measurement<long>> Messages(WireTraffic way, string direction) =>
    [
        Labels.Of(way.Requests, Labels.Direction, direction, Labels.Message, "request"),
        Labels.Of(way.Replies, Labels.Direction, direction, Labels.Message, "reply"),
    ];
}
