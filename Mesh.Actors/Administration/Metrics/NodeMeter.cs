using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using Mesh.FailureDetection;
using Mesh.Telemetry;
using Mesh.Transport;

namespace Mesh.Administration;

/// <summary>Metrics of the node itself.</summary>
internal static class NodeMeter
{
    private static readonly KeyValuePair<string, object?> Timer = new(Labels.Lag, "timer");
    private static readonly KeyValuePair<string, object?> ThreadPool = new(Labels.Lag, "thread-pool");
    private static readonly KeyValuePair<string, object?> Collections = new(Labels.Lag, "gc");

    public static void Create(Meter meter, IMeshState mesh, StarvationProbe probe, ImmutableArray<IRefusingPort> ports, DroppedMessages dropped)
    {
        meter.CreateObservableGauge("mesh.node.ready", () => mesh.Readiness.IsReady ? 1 : 0, "{state}", "Whether this node takes requests: 1 or 0.");
        meter.CreateObservableGauge(
            "mesh.node.draining", () => mesh.IsDraining ? 1 : 0, "{state}", "Whether this node takes no new work, because it is leaving: 1 or 0.");
        meter.CreateObservableGauge(
            "mesh.node.doubt", () => mesh.Doubt, "{level}", "How many times this node has raised its thresholds, being starved itself.");
        meter.CreateObservableUpDownCounter(
            "mesh.node.alarms",
            () => mesh.Alarms.CountBy(alarm => alarm.Kind).Select(kind => Labels.Of(kind.Value, Labels.Alarm, kind.Key)),
            "{alarm}",
            "Current alarms of this node, by kind.");
        meter.CreateObservableCounter(
            "mesh.connection.refusals",
            () => ports.Select(port => Labels.Of(port.Refused, Labels.Plane, port.Plane)),
            "{connection}",
            "Connections refused, or closed for what came over them.");
        meter.CreateObservableCounter(
            "mesh.control.drops", () => dropped.Count, "{message}", "Messages over the control plane that were not read, or were for nobody.");
        var lag = meter.CreateHistogram(
            "mesh.node.lag", "s", "What kept this node from its work, at each look.", null, HistogramBuckets.Lags);
        probe.Measured += starvation =>
        {
            lag.Record(starvation.Late.TotalSeconds, Timer);
            lag.Record(starvation.PoolWait.TotalSeconds, ThreadPool);
            lag.Record(starvation.Paused.TotalSeconds, Collections);
        };
    }
}
